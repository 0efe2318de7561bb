/** Who may do what in a cluster: etcd's users, roles and permissions. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, MAX_KEY_BYTES } from '../fields.ts';
import { RIGHTS } from './rights.ts';

/** etcd sets no limit; bcrypt looks at no more than 72 bytes of a password. */
const name = z.string().min(1).max(256);
const password = z.string().min(1).max(72);
const names = z.array(name).max(1_000);

const permission = z
  .object({
    right: z.enum(RIGHTS),
    key: bytes(MAX_KEY_BYTES).refine((key) => key.length > 0, 'a key has a byte'),
    /** Empty: the one key. A zero byte: all keys from there on. */
    rangeEnd: bytes(MAX_KEY_BYTES),
  })
  .strict();
export type Permission = z.infer<typeof permission>;

/** A cluster may hold more permissions than one call can set, and old etcd versions accept an empty key. */
const seenPermissions = z.array(permission.extend({ key: bytes(MAX_KEY_BYTES) })).max(10_000);

/** Every call that changes the cluster succeeds only after the change has been read back. */
export const USER_CALLS = {
  'users.table': {
    input: inCluster({}),
    output: gives<UserTable>(),
    effect: 'read',
  },
  /** The app itself goes on as this user. Throws Unauthenticated, and then goes on as before. */
  'users.logIn': {
    input: inCluster({ name, password }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Without a password, by the app's certificate: in local clusters with certificates of their own. */
  'users.goOnAsRoot': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** A certificate in the name of a user, who then needs no password: in the same clusters. */
  'users.certificate': {
    input: inCluster({ name }),
    /** A PEM file on this machine, with its key. */
    output: gives<{ path: string }>(),
    effect: 'app',
  },
  /** Without a password somebody is known by the name in a client certificate alone. */
  'users.add': {
    input: inCluster({ name, password: password.nullable(), roles: names }),
    output: gives<Record<string, never>>(),
    effect: 'write',
  },
  /**
   * With access control on, it throws FailedPrecondition for a user who was created without a password. With access
   * control off, it creates the user again with the password and the same roles.
   */
  'users.setPassword': {
    input: inCluster({ name, password }),
    output: gives<Record<string, never>>(),
    effect: 'write',
  },
  /**
   * Gives the user exactly these roles. With `seen`, the roles that the caller last read, only the difference is
   * applied, and changes by other clients are kept.
   */
  'users.setRoles': {
    input: inCluster({ name, roles: names, seen: names.optional() }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  'users.remove': {
    input: inCluster({ name }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  /**
   * Creates the role if necessary and gives it exactly these permissions. With `seen`, the permissions that the caller
   * last read, only the difference is applied; it throws Conflict if another client changed one of the same ranges or
   * deleted the role. With `seen: null` it throws AlreadyExists unless the role is new.
   */
  'users.setRole': {
    input: inCluster({
      name,
      permissions: z.array(permission).max(1_000),
      seen: seenPermissions.nullable().optional(),
    }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  'users.removeRole': {
    input: inCluster({ name }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  /**
   * Sets root's password, switches access control on, and logs the app in as root. With `expectOff` it throws Conflict
   * if access control is already on.
   */
  'users.enable': {
    input: inCluster({ password, expectOff: z.boolean().optional() }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  /** Everybody may do everything again; users and roles stay. */
  'users.disable': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
} as const satisfies Calls;

export interface UserTable {
  /** Access control is on. */
  enabled: boolean;
  /** Whom the app has logged in as; null: nobody, or whom a certificate names. */
  me: string | null;
  /** Only root sees the others. */
  isPartial: boolean;
  users: { name: string; roles: string[] }[];
  roles: { name: string; permissions: Permission[] }[];
}

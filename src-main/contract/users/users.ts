/** Calls on etcd's users, roles and permissions. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import type { ContractError } from '../errors.ts';
import { bytes, inCluster, MAX_KEY_BYTES } from '../fields.ts';
import { RIGHTS, ROOT } from './rights.ts';

/** etcd limits neither length, but bcrypt uses only the first 72 bytes of a password. */
const name = z.string().min(1).max(256);
const password = z.string().min(1).max(72);
const names = z.array(name).max(1_000);

const permission = z
  .object({
    right: z.enum(RIGHTS),
    key: bytes(MAX_KEY_BYTES).refine((key) => key.length > 0, 'the key must not be empty'),
    /** Empty for a single key. A single zero byte means no upper bound. */
    rangeEnd: bytes(MAX_KEY_BYTES),
  })
  .strict();
export type Permission = z.infer<typeof permission>;

/** A cluster may hold more permissions than one call can set, and old etcd versions accept an empty key. */
const seenPermissions = z.array(permission.extend({ key: bytes(MAX_KEY_BYTES) })).max(10_000);

/** Every call that changes the cluster succeeds only after the change has been read back. */
export const USER_CALLS = {
  'users.table': {
    /** `isPoll` is as for `users.current`. A poll always notices that authentication was enabled. */
    input: inCluster({ isPoll: z.boolean().optional() }),
    output: gives<UserTable>(),
    effect: 'read',
    cost: 'result',
    needs: 'users',
  },
  /** Returns null if authentication is disabled or the connection has no user. */
  'users.current': {
    input: inCluster({
      /** Accepts the last result, which saves Raft entries. Without the cluster's metrics, it can be ten minutes old. */
      isPoll: z.boolean().optional(),
      /** Lowers that limit for a restricted user. */
      maxAgeMs: z.number().min(0).optional(),
    }),
    output: gives<CurrentUser | null>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Logs the app in as this user. Throws Unauthenticated, and then keeps the previous login. */
  'users.logIn': {
    input: inCluster({ name, password }),
    output: gives<Record<string, never>>(),
    effect: 'app',
    needs: 'users',
  },
  /** Switches to root by using the app's client certificate. Only for local clusters with generated certificates. */
  'users.switchToRoot': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'app',
    needs: 'users',
  },
  /**
   * Issues a client certificate for a user, who then needs no password. Only for local clusters with generated
   * certificates.
   */
  'users.certificate': {
    input: inCluster({ name }),
    /** The path of a PEM file with the certificate and its key. */
    output: gives<{ path: string }>(),
    effect: 'app',
    needs: 'users',
  },
  /** A user without a password can authenticate only with a client certificate. */
  'users.add': {
    input: inCluster({ name, password: password.nullable(), roles: names }),
    output: gives<Record<string, never>>(),
    effect: 'write',
    destroysIf: ({ roles }: { roles: string[] }) => roles.includes(ROOT),
    needs: 'users',
  },
  /**
   * With authentication enabled, throws FailedPrecondition for a user who was created without a password. With
   * authentication disabled, creates the user again with the password and the same roles.
   */
  'users.setPassword': {
    input: inCluster({ name, password }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'users',
  },
  /**
   * Gives the user exactly these roles. With `seen`, the roles that the caller last read, only the difference is
   * applied, and changes by other clients are kept.
   */
  'users.setRoles': {
    input: inCluster({ name, roles: names, seen: names.optional() }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'users',
  },
  'users.remove': {
    input: inCluster({ name }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'users',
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
    needs: 'users',
  },
  'users.removeRole': {
    input: inCluster({ name }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'users',
  },
  /**
   * Sets root's password, enables authentication and logs the app in as root. With `expectOff`, throws Conflict if
   * authentication is already enabled.
   */
  'users.enable': {
    input: inCluster({ password, expectOff: z.boolean().optional() }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'users',
  },
  /** Disables authentication, so that every client has full access. Users and roles are kept. */
  'users.disable': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'users',
  },
} as const satisfies Calls;

export interface CurrentUser {
  name: string;
  roles: string[];
  isRoot: boolean;
  /** The permissions of all the user's roles; empty for root. */
  permissions: Permission[];
}

/** The keys of a plan that the user may not change. */
export interface ForbiddenKeys {
  count: number;
  /** The first of them. */
  keys: Uint8Array[];
}

/** A preview needs only read permission, so it reports that the run would be denied. */
export interface PlanDenial {
  /** The error of the run. */
  error: ContractError;
  /** The user has read the complete plan, but can write no key at all, and so cannot have meant to run it. */
  isReviewer: boolean;
}

/** Set in the final result of a preview if the user may not change some of its keys. */
export interface RoleVerdict {
  forbidden?: ForbiddenKeys | undefined;
  denial?: PlanDenial | undefined;
}

export interface UserTable {
  /** Authentication is enabled. */
  enabled: boolean;
  /** The user that the login or the client certificate names; null if there is none. */
  me: string | null;
  /** The table is incomplete, because only root can list other users. */
  isPartial: boolean;
  users: { name: string; roles: string[] }[];
  roles: { name: string; permissions: Permission[] }[];
}

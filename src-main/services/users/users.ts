/** Reads users, roles and whether authentication is enabled. */
import { errorMessage, hasCode } from '#base/errors.ts';
import { displayText } from '#common/escapes.ts';
import { type Right, ROOT } from '#contract/users/rights.ts';
import type { CurrentUser, Permission, UserTable } from '#contract/users/users.ts';
import { remoteMessage } from '#messages/remote.ts';
import { usersMessage } from '#messages/users.ts';
import {
  AuthRoleListRequest,
  AuthService,
  AuthStatusRequest,
  AuthUserListRequest,
} from '#proto/etcd/auth.ts';
import { Permission_Type } from '#proto/etcd/authpb.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { DEFAULT_PROBE_KEY } from '#remote/probe-permissions.ts';
import { concurrencyFor } from '../shared/distance.ts';
import { failure } from '../shared/errors.ts';
import { mapInParallel } from '../shared/parallel.ts';

export const PERMISSION_TYPES: Readonly<Record<Right, Permission_Type>> = {
  read: Permission_Type.READ,
  write: Permission_Type.WRITE,
  both: Permission_Type.READWRITE,
};
/** Concurrent requests to a nearby cluster. Each user and role needs its own. */
const CONCURRENCY = 16;

export type Role = UserTable['roles'][number];
export type User = UserTable['users'][number];

export interface Login {
  name: string;
  password: string;
}

/** Returns the users and roles that the user `me` has permission to see. */
export async function userTable(etcd: EtcdConnection, me: string | null): Promise<UserTable> {
  const reading = Promise.all([isEnabled(etcd), visibleEntries(etcd, me)]);
  const [enabled, visible] = await reading.catch((error: unknown) => {
    if (!isUnknownName(error)) throw error;
    const message = usersMessage('unknownName', { name: displayText(me ?? '') });
    throw failure('Unauthenticated', message, remoteMessage('loginRequiredHint'));
  });
  return { enabled, me: enabled ? me : null, ...visible };
}

async function visibleEntries(
  etcd: EtcdConnection,
  me: string | null,
): Promise<Pick<UserTable, 'isPartial' | 'users' | 'roles'>> {
  try {
    const [{ users }, roles] = await Promise.all([
      etcd.read(AuthService.userList, AuthUserListRequest.create()),
      roleNames(etcd),
    ]);
    const found = await Promise.all([
      findAll(etcd, users, findUser),
      findAll(etcd, roles, findRole),
    ]);
    return { isPartial: false, users: found[0], roles: found[1] };
  } catch (error) {
    if (!hasCode(error, 'PermissionDenied') || me === null) throw error;
    const own = await findUser(etcd, me);
    if (own === null) throw error;
    const roles = await findAll(etcd, own.roles, findRole);
    return { isPartial: true, users: [own], roles };
  }
}

/** Returns a user's roles and permissions, or null if there is no such user. etcd lets every user read their own. */
export async function readPermissions(
  etcd: EtcdConnection,
  name: string,
): Promise<CurrentUser | null> {
  const user = await findUser(etcd, name);
  if (user === null) return null;
  const isRoot = user.roles.includes(ROOT);
  const roles = isRoot ? [] : await findAll(etcd, user.roles, findRole);
  return { ...user, isRoot, permissions: roles.flatMap((role) => role.permissions) };
}

/** Returns whether authentication is enabled. */
export async function isEnabled(etcd: EtcdConnection): Promise<boolean> {
  try {
    return (await etcd.read(AuthService.authStatus, AuthStatusRequest.create())).enabled;
  } catch (error) {
    // Before 3.7 only root may call AuthStatus, and a rejection implies that authentication is enabled.
    if (isRefusal(error)) return true;
    if (!hasCode(error, 'Unsupported')) throw error;
  }
  // etcd 3.4 has no AuthStatus. A failed login reveals the state, but comes last because etcd's alert rules count it.
  const names = await userNames(etcd);
  if (names === null) return true;
  if (!names.includes(ROOT)) return false;
  return (await tryLogin(etcd, { name: '', password: '' })) !== 'off';
}

/** Returns whether authentication is disabled, and the user root exists, without which etcd refuses to enable it. */
export function canBeEnabled({ enabled, users }: UserTable): boolean {
  return !enabled && users.some(({ name }) => name === ROOT);
}

/**
 * Returns whether a client without credentials can read. Unlike `isEnabled`, it can be polled while authentication is
 * disabled: it then commits no Raft entry, and sends no call that fails. With --client-cert-auth, etcd does log a warning.
 */
export async function allowsAnonymous(etcd: EtcdConnection): Promise<boolean> {
  try {
    await etcd.range({ key: DEFAULT_PROBE_KEY, countOnly: true }, { isAnonymous: true });
    return true;
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}

/** Returns whether the connection has root permissions, which every client has while authentication is disabled. */
export async function isRoot(etcd: EtcdConnection): Promise<boolean> {
  return (await userNames(etcd)) !== null;
}

/** Returns null if the connection lacks root permissions. */
async function userNames(etcd: EtcdConnection): Promise<string[] | null> {
  try {
    return (await etcd.read(AuthService.userList, AuthUserListRequest.create())).users;
  } catch (error) {
    if (isRefusal(error)) return null;
    throw error;
  }
}

/** Returns null if the user does not exist. */
export async function findUser(etcd: EtcdConnection, name: string): Promise<User | null> {
  const response = await etcd.read(AuthService.userGet, { name }).catch(nullIfMissing);
  return response && { name, roles: response.roles };
}

/** Returns null if the role does not exist. etcd may list the same range more than once. */
export async function findRole(etcd: EtcdConnection, name: string): Promise<Role | null> {
  const response = await etcd.read(AuthService.roleGet, { role: name }).catch(nullIfMissing);
  if (response === null) return null;
  const { both, write } = PERMISSION_TYPES;
  const permissions = response.perm.map(({ permType, key, rangeEnd }): Permission => {
    const right = permType === both ? 'both' : permType === write ? 'write' : 'read';
    return { right, key, rangeEnd };
  });
  return { name, permissions };
}

export async function roleNames(etcd: EtcdConnection): Promise<string[]> {
  return (await etcd.read(AuthService.roleList, AuthRoleListRequest.create())).roles;
}

function nullIfMissing(error: unknown): null {
  if (/(user|role) name not found/.test(errorMessage(error))) return null;
  throw error;
}

/** Reads the names concurrently, and skips those that were deleted after they were listed. */
async function findAll<T>(
  etcd: EtcdConnection,
  names: readonly string[],
  find: (etcd: EtcdConnection, name: string) => Promise<T | null>,
): Promise<T[]> {
  const concurrency = concurrencyFor(etcd, CONCURRENCY);
  const found = await mapInParallel(names, concurrency, (name) => find(etcd, name));
  return found.filter((one) => one !== null);
}

/** Throws Unauthenticated. Returns false if authentication is disabled, because etcd then checks no password. */
export async function checkLogin(
  etcd: EtcdConnection,
  { name, password }: Login,
): Promise<boolean> {
  try {
    await etcd.read(AuthService.authenticate, { name, password });
    return true;
  } catch (error) {
    if (/not enabled/.test(errorMessage(error))) return false;
    throw error;
  }
}

/** `off` means that authentication is disabled. */
export type LoginResult = 'accepted' | 'refused' | 'off';

/** Tests a login without changing the connection's user. It works even if that user is locked out. */
export async function tryLogin(etcd: EtcdConnection, login: Login): Promise<LoginResult> {
  try {
    return (await checkLogin(etcd, login)) ? 'accepted' : 'off';
  } catch (error) {
    if (hasCode(error, 'Unauthenticated')) return 'refused';
    throw error;
  }
}

function isRefusal(error: unknown): boolean {
  return hasCode(error, 'PermissionDenied', 'Unauthenticated') || isUnknownName(error);
}

/** A request that needs the root role fails like this if the caller's certificate names no user. */
function isUnknownName(error: unknown): boolean {
  return /user name not found/.test(errorMessage(error));
}

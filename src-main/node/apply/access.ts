/**
 * Applies changes to users and roles, with etcd's rules and errors (server/auth/store.go). The principal has already
 * been checked.
 */
import { compareBytes, equalBytes } from '#base/bytes.ts';
import type {
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
} from '#proto/etcd/auth.ts';
import type { Role, User } from '#proto/etcd/authpb.ts';
import type { Login } from '#proto/raftdeck/internal.ts';
import type { AccessTable } from '../auth/access-table.ts';
import { isValid } from '../auth/key-permissions.ts';
import { ROOT } from '../auth/types.ts';
import { nodeError } from '../errors.ts';
import type { ApplyContext } from './context.ts';

const NO_PASSWORD: Buffer = Buffer.alloc(0);

type Nothing = Record<string, never>;

export function applyAuthEnable({ users }: ApplyContext): Nothing {
  if (users.enabled) return {};
  if (users.user(ROOT) === undefined) throw nodeError('RootUserNotExist');
  if (!users.isRoot(ROOT)) throw nodeError('RootRoleNotExist');
  users.setEnabled(true);
  return {};
}

export function applyAuthDisable({ users }: ApplyContext): Nothing {
  if (users.enabled) users.setEnabled(false);
  return {};
}

/** Registers a simple token for the user and returns it. */
export function applyLogin({ users, appliedIndex }: ApplyContext, login: Login): { token: string } {
  if (!users.enabled) throw nodeError('AuthNotEnabled');
  if (login.authRevision !== users.revision) throw nodeError('AuthOldRevision');
  const token = `${login.tokenPrefix}.${appliedIndex()}`;
  users.logIn(login.user, token);
  return { token };
}

export function applyUserAdd({ users }: ApplyContext, request: AuthUserAddRequest): Nothing {
  const { name, hashedPassword, options = { noPassword: false } } = request;
  if (name === '') throw nodeError('UserEmpty');
  if (users.user(name) !== undefined) throw nodeError('UserAlreadyExist');
  const password = options.noPassword ? NO_PASSWORD : Buffer.from(hashedPassword, 'base64');
  users.putUser({ name: Buffer.from(name), password, roles: [], options });
  users.raiseRevision();
  return {};
}

export function applyUserDelete({ users }: ApplyContext, { name }: AuthUserDeleteRequest): Nothing {
  if (users.enabled && name === ROOT) throw nodeError('InvalidAuthMgmt');
  users.deleteUser(userOf(users, name));
  users.raiseRevision();
  users.logOut(name);
  return {};
}

export function applyUserChangePassword(
  { users }: ApplyContext,
  { name, hashedPassword }: AuthUserChangePasswordRequest,
): Nothing {
  const user = userOf(users, name);
  const hasNone = user.options?.noPassword === true;
  users.putUser({
    ...user,
    password: hasNone ? NO_PASSWORD : Buffer.from(hashedPassword, 'base64'),
  });
  users.raiseRevision();
  users.logOut(name);
  return {};
}

export function applyUserGrantRole(
  { users }: ApplyContext,
  { user: name, role }: AuthUserGrantRoleRequest,
): Nothing {
  const user = userOf(users, name);
  // The root role can be granted without existing.
  if (role !== ROOT) roleOf(users, role);
  if (user.roles.includes(role)) return {};
  users.putUser({ ...user, roles: [...user.roles, role].sort(byBytes) });
  users.raiseRevision();
  return {};
}

export function applyUserRevokeRole(
  { users }: ApplyContext,
  { name, role }: AuthUserRevokeRoleRequest,
): Nothing {
  if (users.enabled && name === ROOT && role === ROOT) throw nodeError('InvalidAuthMgmt');
  const user = userOf(users, name);
  if (!user.roles.includes(role)) throw nodeError('RoleNotGranted');
  users.putUser(without(user, role));
  users.raiseRevision();
  return {};
}

export function applyRoleAdd({ users }: ApplyContext, { name }: AuthRoleAddRequest): Nothing {
  if (name === '') throw nodeError('RoleEmpty');
  if (users.role(name) !== undefined) throw nodeError('RoleAlreadyExist');
  users.putRole({ name: Buffer.from(name), keyPermission: [] });
  users.raiseRevision();
  return {};
}

export function applyRoleDelete(
  { users }: ApplyContext,
  { role: name }: AuthRoleDeleteRequest,
): Nothing {
  if (users.enabled && name === ROOT) throw nodeError('InvalidAuthMgmt');
  users.deleteRole(roleOf(users, name));
  for (const user of users.users()) {
    if (user.roles.includes(name)) users.putUser(without(user, name));
  }
  users.raiseRevision();
  return {};
}

export function applyRoleGrantPermission(
  { users }: ApplyContext,
  { name, perm }: AuthRoleGrantPermissionRequest,
): Nothing {
  if (perm === undefined) throw nodeError('PermissionNotGiven');
  if (!isValid(perm)) throw nodeError('InvalidAuthMgmt');
  const role = roleOf(users, name);
  // A role has one permission per range, so a new one replaces the old.
  const others = role.keyPermission.filter((known) => !isSameRange(known, perm));
  const keyPermission = [...others, perm].sort(
    (a, b) => compareBytes(a.key, b.key) || compareBytes(a.rangeEnd, b.rangeEnd),
  );
  users.putRole({ ...role, keyPermission });
  users.raiseRevision();
  return {};
}

export function applyRoleRevokePermission(
  { users }: ApplyContext,
  range: AuthRoleRevokePermissionRequest,
): Nothing {
  const role = roleOf(users, range.role);
  const keyPermission = role.keyPermission.filter((known) => !isSameRange(known, range));
  if (keyPermission.length === role.keyPermission.length) throw nodeError('PermissionNotGranted');
  users.putRole({ ...role, keyPermission });
  users.raiseRevision();
  return {};
}

function userOf(users: AccessTable, name: string): User {
  const user = users.user(name);
  if (user === undefined) throw nodeError('UserNotFound');
  return user;
}

function roleOf(users: AccessTable, name: string): Role {
  const role = users.role(name);
  if (role === undefined) throw nodeError('RoleNotFound');
  return role;
}

function without(user: User, role: string): User {
  return { ...user, roles: user.roles.filter((one) => one !== role) };
}

interface Range {
  key: Buffer;
  rangeEnd: Buffer;
}

function isSameRange(a: Range, b: Range): boolean {
  return equalBytes(a.key, b.key) && equalBytes(a.rangeEnd, b.rangeEnd);
}

function byBytes(a: string, b: string): number {
  return compareBytes(Buffer.from(a), Buffer.from(b));
}

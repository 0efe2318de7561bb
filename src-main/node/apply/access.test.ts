import { beforeEach, describe, expect, it } from 'vitest';
import { Permission_Type } from '#proto/etcd/authpb.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import {
  bytes,
  deleteRequest,
  Machine,
  putOp,
  putRequest,
  txnOp,
  txnRequest,
} from './testing/machine.ts';
import { MemoryStore } from './testing/memory-store.ts';
import type { InternalRequestBody } from './types.ts';

let machine: Machine;
beforeEach(() => {
  machine = new Machine(new MemoryStore());
});

const principal = (user: string, authRevision = machine.state.users.revision): Principal => ({
  user,
  authRevision,
  isMember: false,
});

/** Applies a request and returns "ok" or the error code. */
function outcome(who: Principal | undefined, request: InternalRequestBody): string {
  const result = machine.applyFor(who, request);
  return result.ok ? 'ok' : result.code;
}

const put = (loose: Parameters<typeof putRequest>[0]): InternalRequestBody => ({
  $case: 'put',
  value: putRequest(loose),
});

function addUser(name: string, role?: string): void {
  const value = { name, password: '', hashedPassword: '', options: { noPassword: true } };
  machine.do('userAdd', value);
  if (role !== undefined) machine.do('userGrantRole', { user: name, role });
}

function grant(role: string, permType: Permission_Type, key: string, rangeEnd = ''): void {
  if (machine.state.users.role(role) === undefined) machine.do('roleAdd', { name: role });
  const perm = { permType, key: bytes(key), rangeEnd: bytes(rangeEnd) };
  machine.do('roleGrantPermission', { name: role, perm });
}

/** Sets up root, and ann, who may write a/ and read the prefixes a and b. */
function secure(): void {
  grant('editor', Permission_Type.READWRITE, 'a/', 'a0');
  grant('editor', Permission_Type.READ, 'a', 'c');
  addUser('root', 'root');
  addUser('ann', 'editor');
  machine.do('authEnable', {});
}

it('requires a root user with the root role to enable auth, and protects that user afterwards', () => {
  expect(machine.refused('authEnable', {})).toBe('RootUserNotExist');
  addUser('root');
  expect(machine.refused('authEnable', {})).toBe('RootRoleNotExist');
  machine.do('userGrantRole', { user: 'root', role: 'root' });
  machine.do('authEnable', {});
  expect(machine.refused('userDelete', { name: 'root' })).toBe('InvalidAuthMgmt');
  expect(machine.refused('userRevokeRole', { name: 'root', role: 'root' })).toBe('InvalidAuthMgmt');
});

it('keeps users, roles and permissions across a restart', () => {
  machine.put('k');
  secure();
  const { revision } = machine.state.users;
  machine = new Machine(machine.store);
  expect(machine.state.users).toMatchObject({ enabled: true, revision });
  expect(outcome(principal('ann'), put({ key: 'a/1' }))).toBe('ok');
  expect(outcome(principal('ann'), put({ key: 'b' }))).toBe('PermissionDenied');
  expect(outcome(undefined, put({ key: 'a/1' }))).toBe('UserEmpty');
});

it('rejects a request whose auth revision predates a permission change', () => {
  secure();
  const before = principal('ann');
  machine.do('roleRevokePermission', { role: 'editor', key: bytes('a/'), rangeEnd: bytes('a0') });
  expect(outcome(before, put({ key: 'a/1' }))).toBe('AuthOldRevision');
  expect(outcome(principal('ann'), put({ key: 'a/1' }))).toBe('PermissionDenied');
});

it('rejects a token without a revision or of a deleted user, and applies later requests', () => {
  secure();
  expect(outcome(principal('ann', 0), put({ key: 'a/1' }))).toBe('UserEmpty');
  machine.do('userDelete', { name: 'ann' });
  expect(outcome(principal('ann'), put({ key: 'a/1' }))).toBe('PermissionDenied');
  expect(outcome(principal(''), { $case: 'authDisable', value: {} })).toBe('UserEmpty');
  expect(outcome(principal('root'), put({ key: 'a/1' }))).toBe('ok');
});

describe('the permission check of a write', () => {
  beforeEach(() => {
    secure();
    machine.grant(5n);
    machine.put('z', '', { lease: 5n });
    machine.grant(6n);
    machine.put('a/leased', '', { lease: 6n });
  });
  const txn = (...success: Parameters<typeof putOp>[0][]): InternalRequestBody => ({
    $case: 'txn',
    value: txnRequest({ success: success.map((one) => putOp(one)) }),
  });

  it.each<[string, InternalRequestBody, string]>([
    ['allows a permitted put in a transaction', txn({ key: 'a/1' }), 'ok'],
    [
      'denies a forbidden put after a permitted one',
      txn({ key: 'a/1' }, { key: 'b' }),
      'PermissionDenied',
    ],
    [
      'denies a forbidden put in a nested transaction',
      { $case: 'txn', value: txnRequest({ success: [txnOp({ failure: [putOp({ key: 'b' })] })] }) },
      'PermissionDenied',
    ],
    ['allows a lease whose keys are writable', txn({ key: 'a/1', lease: 6n }), 'ok'],
    [
      'denies a txn with a lease of forbidden keys',
      txn({ key: 'a/1', lease: 5n }),
      'PermissionDenied',
    ],
    [
      'denies a put with a lease of forbidden keys',
      put({ key: 'a/1', lease: 5n }),
      'PermissionDenied',
    ],
    ['allows revoking a lease of writable keys', { $case: 'leaseRevoke', value: { ID: 6n } }, 'ok'],
    [
      'denies revoking a lease of forbidden keys',
      { $case: 'leaseRevoke', value: { ID: 5n } },
      'PermissionDenied',
    ],
    [
      'denies deleting a read-only key',
      { $case: 'deleteRange', value: deleteRequest({ key: 'b' }) },
      'PermissionDenied',
    ],
    [
      'denies a compaction without the root role',
      { $case: 'compaction', value: { revision: 2, physical: false } },
      'PermissionDenied',
    ],
    [
      'denies deleting a user without the root role',
      { $case: 'userDelete', value: { name: 'root' } },
      'PermissionDenied',
    ],
  ])('%s', (_, request, expected) => {
    expect(outcome(principal('ann'), request)).toBe(expected);
  });

  it('denies prev_kv for a write-only key', () => {
    grant('writer', Permission_Type.WRITE, 'w');
    addUser('wil', 'writer');
    expect(outcome(principal('wil'), put({ key: 'w' }))).toBe('ok');
    expect(outcome(principal('wil'), put({ key: 'w', prevKv: true }))).toBe('PermissionDenied');
    expect(outcome(principal('wil'), txn({ key: 'w', prevKv: true }))).toBe('PermissionDenied');
    const value = deleteRequest({ key: 'w', prevKv: true });
    expect(outcome(principal('wil'), { $case: 'deleteRange', value })).toBe('PermissionDenied');
  });
});

it('rejects a permission for an empty or reversed range', () => {
  machine.do('roleAdd', { name: 'r' });
  for (const [key, rangeEnd] of [
    ['', '\0'],
    ['b', 'a'],
    ['b', 'b'],
  ] as const) {
    const perm = { permType: Permission_Type.READ, key: bytes(key), rangeEnd: bytes(rangeEnd) };
    expect(machine.refused('roleGrantPermission', { name: 'r', perm })).toBe('InvalidAuthMgmt');
  }
});

it('replaces the permission of a range when the same range is granted again', () => {
  grant('r', Permission_Type.READ, 'a');
  grant('r', Permission_Type.READWRITE, 'a', 'c');
  grant('r', Permission_Type.READ, 'a', 'c');
  const types = machine.state.users.role('r')?.keyPermission.map(({ permType }) => permType);
  expect(types).toEqual([Permission_Type.READ, Permission_Type.READ]);
});

it('notifies listeners of logins and of invalidated tokens', () => {
  secure();
  const notified: string[] = [];
  machine.state.users.onLogins({
    loggedIn: (user, token) => notified.push(`${user} ${token}`),
    loggedOut: (user = 'all') => notified.push(`out ${user}`),
  });
  const authRevision = machine.state.users.revision;
  const login = { user: 'ann', authRevision, tokenPrefix: 'x' };
  const { token } = machine.do('login', login);
  expect(token).toBe(`x.${machine.state.appliedIndex}`);
  machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' });
  // The login may have been verified against the old password.
  expect(machine.refused('login', login)).toBe('AuthOldRevision');
  machine.do('authDisable', {});
  expect(notified).toEqual([`ann ${token}`, 'out ann', 'out all']);
});

describe('a rejected change to users or roles', () => {
  const secondRoot = { name: 'root', password: '', hashedPassword: 'b3RoZXI=', options: undefined };
  const otherRange = { role: 'editor', key: bytes('a/'), rangeEnd: bytes('b') };
  const accessState = () => {
    const { users } = machine.state;
    const roles = ['root', 'editor'].map((name) => users.role(name));
    return structuredClone({ revision: users.revision, users: [...users.users()], roles });
  };

  it.each<[string, InternalRequestBody]>([
    ['UserAlreadyExist', { $case: 'userAdd', value: secondRoot }],
    ['UserEmpty', { $case: 'userAdd', value: { ...secondRoot, name: '' } }],
    ['UserNotFound', { $case: 'userDelete', value: { name: 'bob' } }],
    ['RoleAlreadyExist', { $case: 'roleAdd', value: { name: 'editor' } }],
    ['RoleEmpty', { $case: 'roleAdd', value: { name: '' } }],
    ['RoleNotFound', { $case: 'userGrantRole', value: { user: 'ann', role: 'admin' } }],
    ['RoleNotGranted', { $case: 'userRevokeRole', value: { name: 'ann', role: 'root' } }],
    ['InvalidAuthMgmt', { $case: 'roleDelete', value: { role: 'root' } }],
    [
      'PermissionNotGiven',
      { $case: 'roleGrantPermission', value: { name: 'editor', perm: undefined } },
    ],
    ['PermissionNotGranted', { $case: 'roleRevokePermission', value: otherRange }],
  ])('reports %s and changes nothing', (code, request) => {
    machine.do('roleAdd', { name: 'root' });
    secure();
    const before = accessState();
    expect(outcome(principal('root'), request)).toBe(code);
    expect(accessState()).toEqual(before);
  });
});

it('does not let a deleted administrator disable auth', () => {
  secure();
  addUser('bob', 'root');
  const bob = principal('bob');
  machine.do('userDelete', { name: 'bob' });
  expect(outcome(bob, { $case: 'authDisable', value: {} })).toBe('UserNotFound');
  expect(machine.state.users.enabled).toBe(true);
});

it('issues no token while auth is disabled', () => {
  addUser('root', 'root');
  const login = { user: 'root', tokenPrefix: 'early', authRevision: machine.state.users.revision };
  expect(machine.refused('login', login)).toBe('AuthNotEnabled');
});

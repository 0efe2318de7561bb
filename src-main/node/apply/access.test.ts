import { beforeEach, describe, expect, it } from 'vitest';
import { Permission_Type } from '../../proto/etcd/authpb.ts';
import type { Principal } from '../../proto/raftdeck/internal.ts';
import { META_APPLIED } from '../storage/schema/meta.ts';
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

it('is switched on only with a root user who has the root role', () => {
  expect(machine.refused('authEnable', {})).toBe('RootUserNotExist');
  addUser('root');
  expect(machine.refused('authEnable', {})).toBe('RootRoleNotExist');
  machine.do('userGrantRole', { user: 'root', role: 'root' });
  machine.do('authEnable', {});
  expect(machine.refused('userDelete', { name: 'root' })).toBe('InvalidAuthMgmt');
  expect(machine.refused('userRevokeRole', { name: 'root', role: 'root' })).toBe('InvalidAuthMgmt');
});

it('keeps users, roles and rights over a restart, and marks the state for older versions', () => {
  expect(machine.store.get('meta', META_APPLIED)?.[0]).toBeUndefined();
  machine.put('k');
  expect(machine.store.get('meta', META_APPLIED)?.[0]).toBe(2);
  secure();
  expect(machine.store.get('meta', META_APPLIED)?.[0]).toBe(3);
  const { revision } = machine.state.users;
  machine = new Machine(machine.store);
  expect(machine.state.users).toMatchObject({ enabled: true, revision });
  expect(outcome(principal('ann'), put({ key: 'a/1' }))).toBe('ok');
  expect(outcome(principal('ann'), put({ key: 'b' }))).toBe('PermissionDenied');
  expect(outcome(undefined, put({ key: 'a/1' }))).toBe('UserEmpty');
});

it('refuses what was asked under rights that have changed since', () => {
  secure();
  const before = principal('ann');
  machine.do('roleRevokePermission', { role: 'editor', key: bytes('a/'), rangeEnd: bytes('a0') });
  expect(outcome(before, put({ key: 'a/1' }))).toBe('AuthOldRevision');
  expect(outcome(principal('ann'), put({ key: 'a/1' }))).toBe('PermissionDenied');
});

it('refuses a token without a revision, or of a user that is gone, and goes on', () => {
  secure();
  expect(outcome(principal('ann', 0), put({ key: 'a/1' }))).toBe('UserEmpty');
  machine.do('userDelete', { name: 'ann' });
  expect(outcome(principal('ann'), put({ key: 'a/1' }))).toBe('PermissionDenied');
  expect(outcome(principal(''), { $case: 'authDisable', value: {} })).toBe('UserEmpty');
  expect(outcome(principal('root'), put({ key: 'a/1' }))).toBe('ok');
});

describe('a right that is missing anywhere in a request refuses the whole', () => {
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
    ['a put in a transaction', txn({ key: 'a/1' }), 'ok'],
    ['a put behind an allowed one', txn({ key: 'a/1' }, { key: 'b' }), 'PermissionDenied'],
    [
      'a put in a nested transaction',
      { $case: 'txn', value: txnRequest({ success: [txnOp({ failure: [putOp({ key: 'b' })] })] }) },
      'PermissionDenied',
    ],
    ['a lease of keys that may be written', txn({ key: 'a/1', lease: 6n }), 'ok'],
    ['a lease of other keys', txn({ key: 'a/1', lease: 5n }), 'PermissionDenied'],
    ['a lease of other keys, in a put', put({ key: 'a/1', lease: 5n }), 'PermissionDenied'],
    ['the end of a lease', { $case: 'leaseRevoke', value: { ID: 6n } }, 'ok'],
    [
      'the end of a lease of others',
      { $case: 'leaseRevoke', value: { ID: 5n } },
      'PermissionDenied',
    ],
    [
      'a deletion',
      { $case: 'deleteRange', value: deleteRequest({ key: 'b' }) },
      'PermissionDenied',
    ],
    [
      'a compaction',
      { $case: 'compaction', value: { revision: 2, physical: false } },
      'PermissionDenied',
    ],
    ['a new user', { $case: 'userDelete', value: { name: 'root' } }, 'PermissionDenied'],
  ])('%s', (_, request, expected) => {
    expect(outcome(principal('ann'), request)).toBe(expected);
  });

  it('the old value of a key that one may only write', () => {
    grant('writer', Permission_Type.WRITE, 'w');
    addUser('wil', 'writer');
    expect(outcome(principal('wil'), put({ key: 'w' }))).toBe('ok');
    expect(outcome(principal('wil'), put({ key: 'w', prevKv: true }))).toBe('PermissionDenied');
    expect(outcome(principal('wil'), txn({ key: 'w', prevKv: true }))).toBe('PermissionDenied');
    const value = deleteRequest({ key: 'w', prevKv: true });
    expect(outcome(principal('wil'), { $case: 'deleteRange', value })).toBe('PermissionDenied');
  });
});

it('refuses rights to ranges that are empty or reversed', () => {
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

it('gives a range one right: a new one takes the place of the old', () => {
  grant('r', Permission_Type.READ, 'a');
  grant('r', Permission_Type.READWRITE, 'a', 'c');
  grant('r', Permission_Type.READ, 'a', 'c');
  const types = machine.state.users.role('r')?.keyPermission.map(({ permType }) => permType);
  expect(types).toEqual([Permission_Type.READ, Permission_Type.READ]);
});

it('tells listeners who logs in and who must do it again', () => {
  secure();
  const heard: string[] = [];
  machine.state.users.onLogins({
    loggedIn: (user, token) => heard.push(`${user} ${token}`),
    loggedOut: (user = 'all') => heard.push(`out ${user}`),
  });
  const authRevision = machine.state.users.revision;
  const login = { user: 'ann', authRevision, tokenPrefix: 'x' };
  const { token } = machine.do('login', login);
  expect(token).toBe(`x.${machine.state.appliedIndex}`);
  machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' });
  // The login may have been verified against the old password.
  expect(machine.refused('login', login)).toBe('AuthOldRevision');
  machine.do('authDisable', {});
  expect(heard).toEqual([`ann ${token}`, 'out ann', 'out all']);
});

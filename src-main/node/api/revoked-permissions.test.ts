/** A client's open calls are closed when the permission that they need is revoked. */
import { beforeEach, expect, it } from 'vitest';
import { AuthService } from '#proto/etcd/auth.ts';
import { Permission_Type } from '#proto/etcd/authpb.ts';
import { LeaseService, WatchRequest, WatchService } from '#proto/etcd/rpc.ts';
import { ElectionService } from '#proto/etcd/v3election.ts';
import { bytes } from '../apply/testing/machine.ts';
import type { SignedTokens } from '../auth/types.ts';
import { RECENT_BARRIER_MS } from './barrier-queue.ts';
import { TestCaller } from './testing/call.ts';
import { LiveBackend } from './testing/live-backend.ts';
import { TEST_SECRETS } from './testing/secrets.ts';

let backend: LiveBackend;
let caller: TestCaller;
let token: string;
const NO_PASSWORD = { password: '', hashedPassword: '', options: { noPassword: true } };
const editor = { role: 'editor', key: bytes('a/'), rangeEnd: bytes('a0') };
beforeEach(async () => {
  backend = new LiveBackend();
  caller = new TestCaller(backend);
  const { machine } = backend;
  machine.do('roleAdd', { name: 'editor' });
  const perm = { ...editor, permType: Permission_Type.READWRITE };
  machine.do('roleGrantPermission', { name: 'editor', perm });
  machine.do('userAdd', { ...NO_PASSWORD, name: 'root' });
  machine.do('userGrantRole', { user: 'root', role: 'root' });
  const hashedPassword = Buffer.from('secret').toString('base64');
  machine.do('userAdd', { name: 'ann', password: '', hashedPassword, options: undefined });
  machine.do('userGrantRole', { user: 'ann', role: 'editor' });
  machine.do('authEnable', {});
  const login = { name: 'ann', password: 'secret' };
  token = (await caller.unary(AuthService.authenticate, login)).token;
});

const takeAway = () => backend.machine.do('roleRevokePermission', editor);

/** Waits until all pending requests have completed. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

function create(key: string, rangeEnd = '', startRevision = 0): WatchRequest {
  const value = { key: bytes(key), rangeEnd: bytes(rangeEnd), startRevision };
  return WatchRequest.fromPartial({ requestUnion: { $case: 'createRequest', value } });
}

it('cancels a watch before the next event once its permission is revoked', async () => {
  const stream = caller.bidi(WatchService.watch, { token });
  await settled();
  stream.send(create('a/', 'a0'));
  await settled();
  backend.machine.put('a/1');
  // Changes to other users and roles do not affect the watch.
  backend.machine.do('userAdd', { ...NO_PASSWORD, name: 'bob' });
  backend.machine.put('a/2');
  takeAway();
  backend.machine.put('a/3');
  backend.machine.put('a/4');
  const seen = stream.received.map(({ events, cancelReason }) =>
    events.length > 0 ? String(events[0]?.kv?.key) : cancelReason,
  );
  const refusal = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
  expect(seen).toEqual(['', 'a/1', 'a/2', refusal]);
  stream.cancel();
});

it('cancels an unauthenticated watch when auth is enabled', async () => {
  backend.machine.do('authDisable', {});
  const stream = caller.bidi(WatchService.watch);
  stream.send(create('a/1'));
  await settled();
  backend.machine.do('authEnable', {});
  backend.machine.put('a/1');
  expect(stream.received.map(({ canceled }) => canceled)).toEqual([false, true]);
  stream.cancel();
});

it('permission for one key allows watching that key, but not the range from it', async () => {
  const { machine } = backend;
  machine.do('roleRevokePermission', editor);
  const perm = { permType: Permission_Type.READ, key: bytes('a/1'), rangeEnd: bytes('') };
  machine.do('roleGrantPermission', { name: 'editor', perm });
  const stream = caller.bidi(WatchService.watch, { token });
  await settled();
  stream.send(create('a/1'));
  stream.send(create('a/1', '\0'));
  await settled();
  machine.put('a/2');
  machine.put('a/1');
  expect(stream.received.map(({ canceled }) => canceled)).toEqual([false, true, false]);
  expect(String(stream.received[2]?.events[0]?.kv?.key)).toBe('a/1');
  stream.cancel();
});

it('rejects a new watch with a signed token from before a password change', async () => {
  const { revision } = backend.state.users;
  const signed: SignedTokens = {
    sign: async () => 'signed',
    verify: async () => ({ user: 'ann', authRevision: revision, isMember: false, expiresAtMs: 1 }),
  };
  caller = new TestCaller(backend, { secrets: { ...TEST_SECRETS, signed } });
  const stream = caller.bidi(WatchService.watch, { token: 'signed' });
  await settled();
  stream.send(create('a/1'));
  await settled();
  backend.machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' });
  stream.send(create('a/1'));
  await settled();
  expect(stream.received.map(({ cancelReason }) => cancelReason)).toEqual([
    '',
    'rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old',
  ]);
  stream.cancel();
});

/** Makes read barriers wait. The returned function passes those that have begun, and returns their number. */
function holdBarriers(): () => Promise<number> {
  const pending: (() => void)[] = [];
  backend.linearizableRead = () => new Promise((resolve) => pending.push(resolve));
  return async () => {
    await settled();
    const passed = pending.splice(0);
    for (const pass of passed) pass();
    await settled();
    return passed.length;
  };
}

it('watches share a barrier only if they arrived before it began', async () => {
  const passBarriers = holdBarriers();
  const stream = caller.bidi(WatchService.watch, { token });
  for (const key of ['a/1', 'denied', 'a/2']) stream.send(create(key));
  await settled();
  stream.send(create('a/3'));
  expect(stream.received).toEqual([]);
  expect(await passBarriers()).toBe(1);
  expect(stream.received.map(({ watchId }) => Number(watchId))).toEqual([0, -1, 1]);
  expect(await passBarriers()).toBe(1);
  expect(stream.received).toHaveLength(4);
  stream.cancel();
});

it.each([
  ['nothing changed', () => {}, 'a/2'],
  ['the permission was revoked', takeAway, 'permission denied'],
  [
    'the password changed',
    () =>
      backend.machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' }),
    'invalid auth token',
  ],
])(
  'a later watch is acknowledged first, and gets its outcome after a barrier: %s',
  async (_, change, outcome) => {
    const passBarriers = holdBarriers();
    const stream = caller.bidi(WatchService.watch, { token });
    stream.send(create('a/1'));
    await passBarriers();
    stream.send(create('a/2'));
    backend.machine.put('a/2');
    backend.machine.tasks.drain();
    expect(stream.received.map(({ created }) => created)).toEqual([true, true]);
    change();
    await passBarriers();
    backend.machine.tasks.drain();
    const seen = stream.received
      .slice(2)
      .map(({ events, cancelReason }) => cancelReason || String(events[0]?.kv?.key));
    expect(seen).toEqual([expect.stringContaining(outcome)]);
    stream.cancel();
  },
);

function becomeFollower(): void {
  const status = backend.status();
  status.leader++;
  backend.status = () => status;
}

function commitWithoutApplying(): void {
  const status = backend.status();
  status.commitIndex++;
  backend.status = () => status;
}

function startNewTerm(): void {
  const header = backend.header();
  header.raftTerm++;
  backend.header = () => header;
}

it.each([
  ['a follower', becomeFollower],
  ['a leader with unapplied entries', commitWithoutApplying],
  ['a new leader', startNewTerm],
  ['a leader that may be deposed', () => caller.clock.advance(RECENT_BARRIER_MS)],
])('a later watch skips a put that another member has acknowledged, on %s', async (_, lag) => {
  const passBarriers = holdBarriers();
  const stream = caller.bidi(WatchService.watch, { token });
  stream.send(create('a/1'));
  await passBarriers();
  lag();
  stream.send(create('a/2'));
  backend.machine.put('a/2', 'before');
  await passBarriers();
  backend.machine.put('a/2', 'after');
  backend.machine.tasks.drain();
  const events = stream.received.flatMap((response) => response.events);
  expect(events.map(({ kv }) => String(kv?.value))).toEqual(['after']);
  stream.cancel();
});

it('a follower acknowledges a later watch with a start revision before the barrier', async () => {
  becomeFollower();
  const passBarriers = holdBarriers();
  const stream = caller.bidi(WatchService.watch, { token });
  stream.send(create('a/1'));
  await passBarriers();
  stream.send(create('a/2', '', 1));
  expect(stream.received.map(({ created }) => created)).toEqual([true, true]);
  stream.cancel();
});

it('closes a keepalive stream once the permission for the keys of its lease is revoked', async () => {
  backend.machine.grant(5n);
  backend.machine.put('a/1', '', { lease: 5n });
  const stream = caller.bidi(LeaseService.leaseKeepAlive, { token });
  await settled();
  stream.send({ ID: 5n });
  await settled();
  takeAway();
  stream.send({ ID: 5n });
  await expect(stream.ended).rejects.toThrow('permission denied');
  expect(stream.received).toHaveLength(1);
});

it('closes an election observer once its permission is revoked', async () => {
  const name = bytes('a/chair');
  backend.machine.put('a/chair/1', 'first');
  const stream = caller.serverStream(ElectionService.observe, { name }, { token });
  await settled();
  backend.machine.put('a/chair/1', 'second');
  takeAway();
  backend.machine.put('a/chair/1', 'third');
  await stream.ended;
  expect(stream.received.map(({ kv }) => String(kv?.value))).toEqual(['first', 'second']);
});

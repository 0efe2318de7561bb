// @module-tag integration
/** Covers what the comparison with etcd (test/compat/v2-keys.test.ts) does not: users and removed members. */
import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { Permission_Type } from '#proto/etcd/authpb.ts';
import { type Peer, RaftResponse, Role } from '#proto/raftdeck/inspect.ts';
import { LiveBackend } from '../../api/testing/live-backend.ts';
import { bytes } from '../../apply/testing/machine.ts';
import { nodeError } from '../../errors.ts';
import { networkHistogram } from '../../metrics/latency-histogram.ts';
import { createGateway } from '../gateway.ts';
import { testApi } from './testing/api.ts';

let backend: LiveBackend;
let server: Server;
let stopping: AbortController;
const raft: Partial<RaftResponse> = {};
const trips = networkHistogram();
for (const ms of [1, 2, 6]) trips.observe(ms);
beforeEach(async () => {
  backend = new LiveBackend();
  stopping = new AbortController();
  const v2 = testApi(backend, silentLogger, stopping.signal, {
    inspectRaft: () => RaftResponse.fromPartial({ ...raft, memberId: backend.memberId }),
    roundTrips: new Map([[0xabn, trips]]),
  });
  server = createServer(createGateway(backend, { logger: silentLogger, v2 }));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterEach(async () => {
  stopping.abort();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

function ask(path: string, { user = '', ...init }: RequestInit & { user?: string } = {}) {
  const { port } = server.address() as AddressInfo;
  const headers = new Headers(init.headers);
  if (user !== '') headers.set('authorization', `Basic ${btoa(user)}`);
  return fetch(`http://127.0.0.1:${port}/v2/${path}`, { ...init, headers });
}

const form = (fields: string): RequestInit => ({
  method: 'PUT',
  body: new URLSearchParams(fields),
});

it('rejects a write to a path with more than 500 segments', async () => {
  const response = await ask(`keys${'/a'.repeat(5_000)}`, form('value=1'));
  expect(response.status).toBe(400);
  expect(await response.text()).toContain('at most 500 path segments');
  expect((await ask(`keys${'/a'.repeat(501)}`, { method: 'POST' })).status).toBe(400);
  expect((await ask(`keys${'/a'.repeat(50)}`, form('value=1'))).status).toBe(201);
});

describe('the v2 API with auth enabled', () => {
  const editor = { role: 'editor', key: bytes('/v2/'), rangeEnd: bytes('/v20') };
  const grant = (permType: Permission_Type) =>
    backend.machine.do('roleGrantPermission', { name: 'editor', perm: { ...editor, permType } });

  beforeEach(() => {
    const { machine } = backend;
    const hashed = (password: string) => Buffer.from(password).toString('base64');
    machine.do('roleAdd', { name: 'editor' });
    for (const [name, role] of Object.entries({ root: 'root', ann: 'editor' })) {
      const user = { name, password: '', hashedPassword: hashed('pw'), options: undefined };
      machine.do('userAdd', user);
      machine.do('userGrantRole', { user: name, role });
    }
    grant(Permission_Type.READ);
    machine.do('authEnable', {});
  });

  it('requires a valid password and permission for all v2 keys', async () => {
    const put = async (user: string) => (await ask('keys/a', { ...form('value=1'), user })).status;
    const get = async (user: string) => (await ask('keys', { user })).status;
    expect([await put(''), await put('ann:wrong'), await put('nobody:pw')]).toEqual([
      401, 401, 401,
    ]);
    expect([await get(''), await get('ann:wrong'), await get('ann:pw')]).toEqual([401, 401, 200]);
    expect(await put('ann:pw')).toBe(401);
    grant(Permission_Type.READWRITE);
    expect([await put('ann:pw'), await put('root:pw')]).toEqual([201, 200]);
    backend.machine.do('roleRevokePermission', editor);
    grantKey('/v2/keys/a');
    expect([await get('ann:pw'), await put('ann:pw')]).toEqual([401, 401]);
  });

  it('closes a streaming wait once its permission is revoked', async () => {
    const response = await ask('keys/?wait=true&recursive=true&stream=true', { user: 'ann:pw' });
    backend.machine.put('/v2/keys/a', '1');
    backend.machine.do('roleRevokePermission', editor);
    backend.machine.put('/v2/keys/b', '2');
    const lines = (await response.text()).trim().split('\n');
    expect(lines.map((line) => JSON.parse(line).node.key)).toEqual(['/a']);
  });

  it('closes a wait when the password of its user changes', async () => {
    const response = await ask('keys/?wait=true&recursive=true', { user: 'ann:pw' });
    backend.machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' });
    backend.machine.put('/v2/keys/a', '1');
    expect(await response.text()).toBe('');
  });

  it('authorizes a membership change after its body has arrived', async () => {
    backend.machine.do('authDisable', {});
    const { port } = server.address() as AddressInfo;
    const headers = { 'content-type': 'application/json' };
    const post = request(`http://127.0.0.1:${port}/v2/members`, { method: 'POST', headers });
    post.flushHeaders();
    await once(server, 'request');
    await new Promise(setImmediate);
    backend.machine.do('authEnable', {});
    post.end('{"peerURLs": ["http://127.0.0.1:1"]}');
    const [response] = await once(post, 'response');
    expect(response.statusCode).toBe(401);
  });

  it('limits /members to root, and /machines to authenticated users', async () => {
    const statuses = async (path: string) =>
      Promise.all(
        ['', 'ann:pw', 'root:pw'].map(async (user) => (await ask(path, { user })).status),
      );
    expect(await statuses('members')).toEqual([401, 401, 200]);
    expect(await statuses('machines')).toEqual([401, 200, 200]);
  });

  it('reports that auth is enabled, but forbids managing users and roles', async () => {
    expect(await (await ask('auth/enable')).json()).toEqual({ enabled: true });
    const requests = [
      ask('auth/users'),
      ask('auth/roles/root'),
      ask('auth/enable', { method: 'DELETE' }),
    ];
    expect((await Promise.all(requests)).map(({ status }) => status)).toEqual([403, 403, 403]);
  });

  function grantKey(key: string): void {
    const perm = { key: bytes(key), rangeEnd: bytes(''), permType: Permission_Type.READWRITE };
    backend.machine.do('roleGrantPermission', { name: 'editor', perm });
  }
});

it('removing a member returns 404 if it is unknown, and 410 if it is already removed', async () => {
  const removed = new Set<bigint>();
  backend.memberRemove = async (id) => {
    if (removed.has(id) || id !== 0xabn) throw nodeError('MemberNotFound');
    removed.add(id);
  };
  backend.state.isRemoved = (id) => removed.has(id);
  const remove = async (id: string) => (await ask(`members/${id}`, { method: 'DELETE' })).status;
  expect([await remove('cd'), await remove('ab'), await remove('ab')]).toEqual([404, 204, 410]);
});

it('/stats/leader reports follower latencies on the leader, and 403 on other members', async () => {
  expect((await ask('stats/leader')).status).toBe(403);
  const peer: Peer = { id: 0xabn, connected: true, connectedForMs: 9, roundTripUs: 6000 };
  Object.assign(raft, { leader: backend.memberId, role: Role.LEADER, peers: [peer] });
  const { leader, followers } = JSON.parse(await (await ask('stats/leader')).text());
  expect(leader).toBe(backend.memberId.toString(16));
  expect(followers.ab).toEqual({
    latency: {
      current: 6,
      average: 3,
      standardDeviation: expect.closeTo(2.16),
      minimum: 1,
      maximum: 6,
    },
    counts: { fail: 0, success: 3 },
  });
});

it.each(['recursive=true', 'sorted=true'])(
  'lists one revision of a large directory with %s, and serves writes meanwhile',
  async (query) => {
    const paths = Array.from({ length: 6_000 }, (_, i) => `/[big]/${10_000 + i}`);
    for (const path of paths) backend.machine.put(`/v2/keys${path}`, '');
    const ticks: number[] = [];
    const write = () => {
      const revision = backend.state.revision + 1;
      backend.machine.put(`/v2/keys${paths.at(-1)}`, String(revision));
      ticks.push(revision);
      writer = setImmediate(write);
    };
    let writer = setImmediate(write);
    const response = await ask(`keys/[big]?${query}`).finally(() => clearImmediate(writer));
    const index = response.headers.get('x-etcd-index');
    const { node } = (await response.json()) as { node: { nodes: { key: string }[] } };
    expect(node.nodes.map(({ key }) => key)).toEqual(paths);
    expect(node.nodes.at(-1)).toMatchObject({ value: index });
    expect(ticks.filter((revision) => revision > Number(index)).length).toBeGreaterThan(200);
  },
);

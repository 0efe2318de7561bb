import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { silentLogger } from '#base/logger.ts';
import { TestBackend } from '../api/testing/backend.ts';
import { nodeError } from '../errors.ts';
import { networkHistogram } from '../metrics/latency-histogram.ts';
import { NodeCounters } from '../metrics/node-counters.ts';
import { DEFAULT_ACCESS } from './access.ts';
import { createGateway } from './gateway.ts';

let backend: TestBackend;
let server: Server;
const access = { ...DEFAULT_ACCESS };

beforeEach(async () => {
  backend = new TestBackend();
  const counters = new NodeCounters();
  counters.walSync.observe(3);
  counters.peers.of(0xabn).sentBytes = 70;
  const metrics = () => ({
    leaderChanges: 4,
    quotaBytes: 2 ** 31,
    proposals: { pending: 2, failed: 1 },
    roundTrips: new Map([[0xabn, networkHistogram()]]),
    counters,
  });
  Object.assign(access, DEFAULT_ACCESS);
  server = createServer(createGateway(backend, { logger: silentLogger, metrics, access }));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

interface Reply {
  status: number;
  type: string;
  allow: string | undefined;
  body: string;
}

function ask(path: string, method = 'GET', headers = {}): Promise<Reply> {
  const { port } = server.address() as AddressInfo;
  return new Promise((resolve, reject) => {
    const call = request({ host: '127.0.0.1', port, path, method, headers }, (response) => {
      let body = '';
      response.on('data', (chunk: Buffer) => {
        body += chunk.toString();
      });
      response.on('end', () =>
        resolve({
          status: response.statusCode ?? 0,
          type: response.headers['content-type'] ?? '',
          allow: response.headers.allow,
          body,
        }),
      );
    });
    call.on('error', reject).end();
  });
}

describe('a request path', () => {
  it('may be an absolute URL', async () => {
    expect((await ask('http://etcd.example/version')).status).toBe(200);
  });

  it('with duplicate slashes is redirected to the normalized path', async () => {
    const { port } = server.address() as AddressInfo;
    const response = await fetch(`http://127.0.0.1:${port}//version//?a=//`);
    expect(response.url).toBe(`http://127.0.0.1:${port}/version/?a=//`);
    expect((await fetch(`http://127.0.0.1:${port}//version`)).status).toBe(200);
  });
});

describe('/livez and /readyz', () => {
  it('report a member without a leader as live but not ready, and ignore NOSPACE', async () => {
    expect(await ask('/livez')).toMatchObject({ status: 200, body: 'ok\n' });
    expect(await ask('/readyz')).toMatchObject({ status: 200, body: 'ok\n' });
    backend.alarms.push({ memberID: 22n, alarm: 1 });
    expect((await ask('/readyz')).status).toBe(200);
    backend.currentStatus.leader = 0n;
    expect((await ask('/readyz')).status).toBe(503);
    expect((await ask('/livez')).status).toBe(200);
  });

  it('report a member with a CORRUPT alarm as live but not ready', async () => {
    backend.alarms.push({ memberID: 22n, alarm: 2 });
    expect((await ask('/livez')).status).toBe(200);
    expect((await ask('/readyz')).status).toBe(503);
  });

  it('list their checks with ?verbose or on failure, and can select or exclude one', async () => {
    expect((await ask('/livez?verbose')).body).toBe('[+]serializable_read ok\nok\n');
    backend.currentStatus.isLearner = true;
    const failed = '[-]non_learner failed: not supported for learner\n';
    expect(await ask('/readyz')).toMatchObject({
      status: 503,
      body: `[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n${failed}`,
    });
    expect(await ask('/readyz/non_learner')).toMatchObject({ status: 503, body: failed });
    expect((await ask('/readyz?exclude=non_learner')).status).toBe(200);
  });
});

describe('browser requests', () => {
  const own = () => `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const responseTo = async (headers: Record<string, string>) =>
    (await ask('/version', 'GET', headers)).status;

  it('from other origins are rejected, including through DNS rebinding', async () => {
    expect(await responseTo({ origin: 'http://evil.example' })).toBe(403);
    expect(await responseTo({ origin: 'null' })).toBe(403);
    expect(await responseTo({ host: 'evil.example', origin: 'http://evil.example' })).toBe(403);
    expect(await responseTo({ origin: `http://${own()}` })).toBe(200);
  });

  const disguised = {
    'user-agent': 'Deno/2.8.0',
    'accept-language': '*',
    'accept-encoding': 'gzip, deflate',
  };

  it.each([
    ['Chromium', { 'user-agent': 'Mozilla/5.0 AppleWebKit/537.36 Chrome/131.0' }, 421],
    ['Firefox, disguised by its page', disguised, 421],
    ['Firefox with an empty language', { ...disguised, 'accept-language': '' }, 421],
    [
      'Firefox with a range',
      { ...disguised, range: 'bytes=0-', 'accept-encoding': 'identity' },
      421,
    ],
    [
      'a browser that trusts the name',
      { 'sec-fetch-mode': 'cors', 'sec-fetch-site': 'same-origin' },
      421,
    ],
    ['Deno', { ...disguised, 'accept-encoding': 'gzip,br' }, 200],
    ['Bun', { 'user-agent': 'Bun/1.3.11', 'accept-encoding': 'gzip, deflate, br, zstd' }, 200],
    ["Python's requests", { 'accept-encoding': 'gzip, deflate' }, 200],
    ['a program that sends a language', { 'accept-language': 'en' }, 200],
    ['curl', { 'user-agent': 'curl/8.5.0' }, 200],
    ['PowerShell', { 'user-agent': 'Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.1' }, 200],
    ["Node's fetch", { ...disguised, 'sec-fetch-mode': 'cors' }, 200],
  ])('without an Origin are recognised under a foreign host name: %s', async (_, sent, status) => {
    expect(await responseTo({ ...sent, host: 'member.example' })).toBe(status);
    expect(await responseTo(sent)).toBe(200);
  });

  it('are not suspected of a POST without an Origin, whatever its other headers', async () => {
    const sent = { ...disguised, 'user-agent': 'AppleWebKit/537.36', host: 'member.example' };
    expect(await ask('/version', 'POST', sent)).toEqual(await ask('/version', 'POST'));
  });

  it('are allowed by --cors and --host-whitelist', async () => {
    access.origins = new Set(['http://ui.example']);
    access.hosts = new Set(['member.example']);
    expect(await responseTo({ host: 'member.example', origin: 'http://ui.example' })).toBe(200);
    expect(await responseTo({ host: 'member.example', origin: 'http://member.example' })).toBe(200);
    expect(await responseTo({ host: 'other.example' })).toBe(421);
  });
});

describe('/health', () => {
  it('is true when a quorum confirms a read', async () => {
    expect(await ask('/health')).toMatchObject({
      status: 200,
      body: '{"health":"true","reason":""}',
    });
    expect(backend.asked).toEqual(['linearizableRead']);
  });

  it.each([
    ['no leader', () => (backend.currentStatus.leader = 0n), 'RAFT NO LEADER'],
    ['no space', () => backend.alarms.push({ memberID: 22n, alarm: 1 }), 'ALARM NOSPACE'],
    ['corruption', () => backend.alarms.push({ memberID: 22n, alarm: 2 }), 'ALARM CORRUPT'],
    [
      'no quorum',
      () => {
        backend.failures.linearizableRead = nodeError('Timeout');
      },
      'RANGE ERROR:Timeout',
    ],
  ])('is false and reports the reason: %s', async (_, given, reason) => {
    given();
    const { status, body } = await ask('/health');
    expect(status).toBe(503);
    expect(JSON.parse(body)).toEqual({ health: 'false', reason });
  });

  it('ignores excluded alarms, and the missing leader if serializable is set', async () => {
    backend.alarms = [{ memberID: 22n, alarm: 1 }];
    backend.currentStatus.leader = 0n;
    expect((await ask('/health?exclude=NOSPACE')).status).toBe(503);
    expect((await ask('/health?exclude=NOSPACE&serializable=true')).status).toBe(200);
    expect((await ask('/health?serializable=true')).status).toBe(503);
  });
});

describe('/version and /metrics', () => {
  it('report the server, cluster and storage versions as JSON', async () => {
    const { type, body } = await ask('/version');
    expect(type).toBe('application/json');
    expect(JSON.parse(body)).toEqual({
      etcdserver: ETCD_RELEASE,
      etcdcluster: '3.7.0',
      storage: '3.7.0',
    });
  });

  it("serve the Prometheus text format with etcd's metric names", async () => {
    await ask('/health');
    const { status, type, body } = await ask('/metrics');
    expect([status, type]).toEqual([200, 'text/plain; version=0.0.4; charset=utf-8']);
    const values = new Map<string, number>();
    for (const line of body.trimEnd().split('\n')) {
      if (line.startsWith('# ')) continue;
      const match = /^([a-z_]+(?:\{(?:,?[A-Za-z_]+="[^"]*")+\})?) ([-+.e\d]+)$/.exec(line);
      expect(match, line).not.toBeNull();
      values.set(match?.[1] ?? '', Number(match?.[2]));
    }
    expect(Object.fromEntries(values)).toMatchObject({
      etcd_server_has_leader: 1,
      etcd_server_is_leader: 1,
      etcd_server_leader_changes_seen_total: 4,
      etcd_server_quota_backend_bytes: 2 ** 31,
      etcd_server_health_success: 1,
      etcd_server_health_failures: 0,
      etcd_mvcc_db_total_size_in_bytes: 2000,
      etcd_mvcc_db_total_size_in_use_in_bytes: 1000,
      etcd_debugging_mvcc_current_revision: 10,
      etcd_debugging_mvcc_compact_revision: 0,
      etcd_debugging_mvcc_keys_total: 1,
      etcd_mvcc_put_total: 5,
      'etcd_server_id{server_id="16"}': 1,
      etcd_server_proposals_pending: 2,
      etcd_server_proposals_failed_total: 1,
      'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"}': 0,
      'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.004"}': 1,
      etcd_disk_backend_commit_duration_seconds_count: 0,
      'etcd_network_peer_sent_bytes_total{To="ab"}': 70,
      'etcd_network_peer_received_bytes_total{From="ab"}': 0,
      'etcd_network_peer_round_trip_time_seconds_bucket{To="ab",le="3.2768"}': 0,
    });
    expect(values.get('process_resident_memory_bytes')).toBeGreaterThan(1e6);
    expect(values.get('process_start_time_seconds')).toBeLessThanOrEqual(Date.now() / 1000);
  });
});

it('compresses the metrics if the client accepts gzip', async () => {
  const plain = (await ask('/metrics')).body;
  // fetch decompresses the body automatically.
  const { port } = server.address() as AddressInfo;
  const response = await fetch(`http://127.0.0.1:${port}/metrics`, {
    headers: { 'accept-encoding': 'gzip' },
  });
  expect(response.headers.get('content-encoding')).toBe('gzip');
  expect(Number(response.headers.get('content-length'))).toBeLessThan(plain.length / 2);
  expect((await response.text()).split('\n')).toHaveLength(plain.split('\n').length);
});

it('omits only comments and lines without information from the minimal metrics', async () => {
  const { port } = server.address() as AddressInfo;
  const linesOf = async (headers: Record<string, string>) => {
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`, { headers })).text();
    return text.split('\n').filter((line) => !line.startsWith('process_'));
  };
  const [full, minimal] = [await linesOf({}), await linesOf({ prefer: 'return=minimal' })];
  expect(minimal.filter((line) => !full.includes(line))).toEqual([]);
  expect(full.filter((line) => !minimal.includes(line) && !/^#|_bucket\{/.test(line))).toEqual([]);
  expect(minimal.filter((line) => /^#|_bucket\{/.test(line))).toEqual([
    'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.004"} 1',
  ]);
});

describe('the gateway', () => {
  it('returns 404 for an unknown path, 405 for a wrong method and 400 for a malformed URL', async () => {
    expect(await ask('/v2/keys')).toMatchObject({ status: 404 });
    expect(await ask('/health', 'POST')).toMatchObject({ status: 405, allow: 'GET' });
    expect(await ask('/\\')).toMatchObject({ status: 400 });
  });

  it('returns 500 for an internal error, and keeps serving', async () => {
    backend.size = () => {
      throw new Error('a defect');
    };
    expect((await ask('/metrics')).status).toBe(500);
    expect((await ask('/version')).status).toBe(200);
  });
});

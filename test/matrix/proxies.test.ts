/** The command line behind real nginx and HAProxy: their limits and timeouts, and the common mistakes in their setup. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { Authority, hasOpenssl } from '#remote/testing/certificates.ts';
import {
  grpcServer,
  hasReverseProxies,
  type ReverseProxy,
  startHaproxy,
  startNginx,
} from '#remote/testing/reverse-proxies.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import type { WatchReport } from '#remote/watch/watch-types.ts';
import { inParallel } from '#services/shared/parallel.ts';
import {
  removeDir,
  startMember,
  TestCluster,
  type TestMember,
  tempDir,
} from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { findServer } from './servers.ts';

const server = findServer('3.7.4');
const NAME = 'etcd.cluster.local';
/** Longer than the idle timeouts of nginx (60 s) and HAProxy (50 s). */
const QUIET_MS = 65_000;

let dir: string;
let member: TestMember;
let direct: EtcdConnection;
let authority: Authority;
let certificate: string;

const run = (...args: string[]) => runInProcess(['--data-dir', join(dir, 'data'), ...args]);

async function addressOf(starting: Promise<ReverseProxy>): Promise<string> {
  const proxy = await starting;
  onTestFinished(() => proxy.dispose());
  return proxy.address;
}

const nginx = (servers?: (address: string) => string) =>
  addressOf(startNginx([member.clientUrl], servers));

/** Both a command and the connection test must explain the failure. */
async function expectExplained(flags: string[], message: RegExp, hint: RegExp): Promise<void> {
  for (const command of [
    ['keys', 'get', 'a'],
    ['connections', 'add', 'mistake'],
  ]) {
    const { code, stderr } = await run(...command, ...flags);
    expect(code).not.toBe(0);
    expect(stderr).toMatch(message);
    expect(stderr).toMatch(hint);
  }
}

describe.skipIf(server === undefined || !hasReverseProxies || !hasOpenssl)(
  'proxies',
  inFull,
  () => {
    beforeAll(async () => {
      dir = tempDir();
      member = await startMember('etcd', [], { command: server?.command });
      direct = new EtcdConnection([member.clientUrl]);
      authority = new Authority(dir);
      const { cert, key } = await authority.sign('etcd', `DNS:${NAME}`);
      certificate = `ssl_certificate "${cert}"; ssl_certificate_key "${key}";`;
    });
    afterAll(async () => {
      direct?.dispose();
      await member?.dispose();
      removeDir(dir);
    });

    it('keeps a quiet watch open beyond the idle timeouts, and across a compaction', {
      timeout: 3 * QUIET_MS,
    }, async () => {
      const key = Buffer.from('/quiet');
      const addresses = [await nginx(), await addressOf(startHaproxy([member.clientUrl]))];
      const watches = addresses.map((address) => {
        const connection = new EtcdConnection([address]);
        const kinds: WatchReport['kind'][] = [];
        const options = { key, rangeEnd: Buffer.alloc(0), startRevision: 0, prevKv: false };
        const watch = new WatchSubscription(connection, options, ({ kind }) => kinds.push(kind));
        onTestFinished(() => {
          watch.dispose();
          connection.dispose();
        });
        return kinds;
      });
      await until('the watches are open', () => watches.every((kinds) => kinds.length > 0));
      const put = () => direct.put({ key: Buffer.from('/other') });
      const [, , { header }] = [await put(), await put(), await put()];
      await direct.compact({ revision: header?.revision ?? 0, physical: false });
      // The proxies' own timers are the subject of this test.
      await new Promise((resolve) => setTimeout(resolve, QUIET_MS));
      await direct.put({ key });
      await until('the event arrives', () => watches.every((kinds) => kinds.length > 1));
      expect(watches).toEqual(addresses.map(() => ['opened', 'events']));
    });

    it("rejects a value above nginx's size limit definitely, and names the proxy", async () => {
      const address = await nginx();
      const file = join(dir, 'large.json');
      const value = 'x'.repeat(1_200_000);
      writeFileSync(file, JSON.stringify({ '/large/a': value }));
      const { code, stderr } = await run('keys', 'import', file, '--endpoints', address);
      expect(code).toBe(1);
      expect(stderr).toMatch(/skipped: \/large\/a.*proxy's limit/s);
      expect(stderr).not.toContain('may or may not');
      const put = await run('keys', 'put', '/large/a', value, '--endpoints', address);
      expect(put.stderr).toContain(`size limit of the proxy at ${address}`);
      expect(put.stderr).not.toContain('may or may not');
      expect((await direct.range({ key: Buffer.from('/large/a') })).count).toBe(0);
    });

    it.each([
      ['its default limit', ''],
      ['a limit below the size of a transaction', 'client_max_body_size 256k;'],
    ])('imports 4 MB through nginx with %s', async (title, limit) => {
      const address = await nginx((at) => `${limit} ${grpcServer(at)}`);
      const prefix = `/import/${title.length}/`;
      const entries = Array.from({ length: 40 }, (_, i) => [prefix + i, 'x'.repeat(100_000)]);
      const file = join(dir, 'many.json');
      writeFileSync(file, JSON.stringify(Object.fromEntries(entries)));
      const result = await run('keys', 'import', file, '--endpoints', address);
      expect(result).toMatchObject({ code: 0 });
      const range = {
        key: Buffer.from(prefix),
        rangeEnd: Buffer.from(`${prefix}~`),
        keysOnly: true,
      };
      const { kvs } = await direct.range(range);
      expect(kvs.map(({ version }) => version)).toEqual(entries.map(() => 1));
    });

    it('lists 2,500 leases, although nginx retires a connection after 1,000 requests', async () => {
      const ids = Array.from({ length: 2_500 }, (_, i) => BigInt(i + 1));
      await inParallel(ids, 50, async (ID) => void (await direct.leaseGrant({ ID, TTL: 600 })));
      const { code, stdout, stderr } = await run('leases', '--json', '--endpoints', await nginx());
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
      expect(stdout.trim().split('\n')).toHaveLength(ids.length);
    });

    it('applies each write once while nginx retires connections', async () => {
      const address = await nginx((at) => `keepalive_requests 20; ${grpcServer(at)}`);
      const connection = new EtcdConnection([address], { timeoutMs: 30_000 });
      onTestFinished(() => connection.dispose());
      const key = Buffer.from('/counted');
      await Promise.all(Array.from({ length: 300 }, () => connection.put({ key })));
      expect((await direct.range({ key })).kvs[0]?.version).toBe(300);
    });

    it('refuses to reclaim before it compacts if nginx balances over three members', async () => {
      const nowhere = `http://${await closedEndpoint()}`;
      const options = { count: 3, command: server?.command, advertise: () => nowhere };
      const cluster = await TestCluster.start({ engine: 'etcd', ...options });
      onTestFinished(() => cluster.dispose());
      const urls = cluster.members.map(({ clientUrl }) => clientUrl);
      for (const value of ['old', 'new']) await cluster.at(0).client.put('/kept', value);
      const reclaim = (at: string) => run('storage', 'reclaim', '--yes', '--endpoints', at);
      expect(await reclaim(await addressOf(startNginx(urls)))).toMatchObject({
        code: 1,
        stdout: '',
        stderr: expect.stringMatching(/cannot be addressed individually.*own address/s),
      });
      expect(await reclaim(urls.join())).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('Compacted to revision 3'),
      });
    });

    it('reaches the virtual host that the TLS server name selects', async () => {
      const address = await nginx(
        (at) => `${certificate}
        server { listen ${at} ssl http2 default_server; return 404; }
        server { listen ${at} ssl http2; server_name ${NAME}; location / { grpc_pass grpc://etcd; } }`,
      );
      const flags = ['--endpoints', `https://${address}`, '--cacert', authority.ca];
      await expectExplained(flags, /etcd\.cluster\.local/, /--server-name/);
      const added = await run('connections', 'add', 'ingress', ...flags, '--server-name', NAME);
      expect(added).toMatchObject({ code: 0 });
      expect(await run('keys', 'put', '/host', 'v', '--cluster', 'ingress')).toMatchObject({
        code: 0,
      });
    });

    it.each(['http', 'https'])(
      'reports that nginx lacks HTTP/2 at an %s address',
      async (scheme) => {
        const ssl = scheme === 'https' ? 'ssl' : '';
        const address = await nginx(
          (at) =>
            `${certificate} server { listen ${at} ${ssl}; location / { proxy_pass http://etcd; } }`,
        );
        const flags = ['--endpoints', `${scheme}://${address}`];
        if (scheme === 'https') flags.push('--insecure-skip-tls-verify');
        await expectExplained(flags, /does not offer HTTP\/2/, /must pass gRPC/);
      },
    );

    it.each([
      ['nginx', startNginx],
      ['HAProxy', startHaproxy],
    ])('reports that %s cannot reach etcd', async (_, start) => {
      const address = await addressOf(start([await closedEndpoint()]));
      const flags = ['--endpoints', address];
      await expectExplained(
        flags,
        RegExp(`proxy at ${address} cannot reach etcd`),
        /etcd is running/,
      );
    });

    it.each(['http', 'https'])('reports an %s port that accepts and closes', async (scheme) => {
      const forwarder = createServer((socket) => socket.destroy());
      onTestFinished(() => void forwarder.close());
      await once(forwarder.listen(0, '127.0.0.1'), 'listening');
      const url = `${scheme}://127.0.0.1:${(forwarder.address() as AddressInfo).port}`;
      await expectExplained(['--endpoints', url], /then closes it/, /--listen-client-urls/);
    });
  },
);

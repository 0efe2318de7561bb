// @module-tag full
/** Connects to a server on a unix socket: directly, with TLS and through a real sshd. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import type { AccessInput } from '#contract/clusters/profiles.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { Access } from '#remote/access.ts';
import { Authority, hasOpenssl } from '#remote/testing/certificates.ts';
import { TestServer } from '#remote/testing/server.ts';
import { hasSshd, startSshd, type TestSshd } from '#remote/testing/sshd.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import type { App } from '../app/app.ts';
import { MetricsSource } from '../shared/metrics-source.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';

describe.skipIf(!has('etcd') || !hasOpenssl)('a unix socket', () => {
  let dir: string;
  let server: TestServer;
  let authority: Authority;
  let app: App;
  let client: TestClient;
  let url: string;
  const test = async (input: AccessInput) =>
    (await client.call('clusters.testEndpoints', input))[0];
  const keys = (...args: string[]) =>
    runInProcess(['keys', ...args, '--data-dir', join(dir, 'cli')]);

  beforeAll(async () => {
    dir = tempDir();
    authority = new Authority(dir);
    const { cert, key } = await authority.sign('server', 'DNS:secure');
    const peer = `http://127.0.0.1:${await freePorts(1)}`;
    // etcd 3.4 creates a socket named host:port in its working directory.
    const flags = [
      '--listen-client-urls=unix://plain:0,unixs://secure:0',
      '--advertise-client-urls=unix://plain:0',
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
      `--cert-file=${cert}`,
      `--key-file=${key}`,
    ];
    server = new TestServer([programPath('etcd')], flags, { cwd: dir });
    url = `unix://${dir}/plain:0`;
    await server.waitUntilReady(url);
    app = await openApp(join(dir, 'app'));
    client = new TestClient(app);
  });
  afterEach(() => void vi.unstubAllEnvs());
  afterAll(async () => {
    await app.close();
    await server.kill();
    await removeDir(dir);
  });

  it("works in each of etcdctl's forms, as a flag and as a variable", async () => {
    const near = relative(process.cwd(), join(dir, 'plain:0'));
    expect((await keys('put', '/k', 'v', '--endpoints', url)).code).toBe(0);
    for (const form of [`unix:${dir}/plain:0`, `unix://${near}`, `unix:${near}`]) {
      expect((await keys('list', '--endpoints', form)).stdout).toBe('/k\n');
    }
    vi.stubEnv('ETCDCTL_ENDPOINTS', url);
    expect((await keys('list')).stdout).toBe('/k\n');
    const { metrics } = await new MetricsSource(new Access()).scrape(url);
    expect(metrics.value('etcd_server_has_leader')).toBe(1);
  });

  it('verifies the file name with TLS, which certificates also select for unix:', async () => {
    for (const scheme of ['unixs', 'unix']) {
      const flags = ['--endpoints', `${scheme}://${dir}/secure:0`, '--cacert', authority.ca];
      expect(await keys('list', ...flags)).toMatchObject({ code: 0 });
    }
    const endpoints = [`unixs://${dir}/secure:0`];
    expect(await test({ endpoints })).toMatchObject({ problem: 'untrusted' });
  });

  it('names a missing socket, and rejects a route that cannot reach one', async () => {
    const missing = `unix://${dir}/missing`;
    expect((await keys('list', '--endpoints', missing)).stderr).toContain('does not exist');
    expect((await test({ endpoints: [missing] }))?.error).toContain('does not exist');
    await expect(
      test({ endpoints: ['unix://kine.sock'], via: { kind: 'ssh', host: 'bastion' } }),
    ).rejects.toMatchObject({ message: expect.stringContaining('absolute path') });
    const add = [
      'connections',
      'add',
      'far',
      '--endpoints',
      'unix://kine.sock',
      '--ssh',
      'bastion',
    ];
    expect((await runInProcess([...add, '--data-dir', join(dir, 'cli')])).stderr).toContain(
      'absolute path',
    );
    const proxy = { kind: 'proxy', url: `http://127.0.0.1:${await freePorts(1)}` } as const;
    await expect(test({ endpoints: [url], via: proxy })).rejects.toMatchObject({
      code: 'InvalidArgument',
    });
  });

  it('is saved in a file that earlier releases do not read, and moves out if edited to TCP', async () => {
    const saved = (file: string): string => {
      const path = join(dir, 'app', file);
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    };
    const { id } = await client.call('clusters.addRemote', { name: 'sock', endpoints: [url] });
    await client.overviewWhere(id, ({ cluster }) => cluster.health === 'healthy', 'it is healthy');
    expect([saved('remotes.json'), saved('sockets.json')]).toEqual([
      '',
      expect.stringContaining(url),
    ]);
    const endpoints = [`127.0.0.1:${await freePorts(1)}`];
    await client.call('profiles.edit', { clusterId: id, name: 'sock', endpoints });
    expect(saved('remotes.json')).toContain(id);
    expect(saved('sockets.json')).not.toContain(id);
  });

  it('keeps the protections of a saved connection for a command with its address', async () => {
    const saving = await openApp(join(dir, 'guarded'));
    const own = new TestClient(saving);
    const { id } = await own.call('clusters.addRemote', { name: 'prod', endpoints: [url] });
    await own.call('clusters.setReadOnly', { clusterId: id, readOnly: true });
    await saving.close();
    const flags = ['--endpoints', url, '--data-dir', join(dir, 'guarded')];
    expect((await runInProcess(['keys', 'put', '/k', 'w', ...flags])).stderr).toContain(
      'prod is marked',
    );
  });

  describe.skipIf(!hasSshd)('through SSH', () => {
    let sshd: TestSshd;
    const via = (host: string) => ({ kind: 'ssh', host }) as const;
    beforeAll(async () => {
      sshd = await startSshd();
      const config = join(sshd.dir, 'ssh_config');
      const shared = `Host slow\n  ControlPath ${join(sshd.dir, 'master')}\n`;
      appendFileSync(config, `${shared}Host *\n  StrictHostKeyChecking accept-new\n`);
      // sshd may run as another user.
      chmodSync(dir, 0o755);
      chmodSync(join(dir, 'plain:0'), 0o666);
    });
    afterAll(() => sshd.close());

    it("uses the user's own session, where a login would need a passphrase", async () => {
      vi.stubEnv('PATH', sshd.path);
      const ssh = (...args: string[]) =>
        execFileSync('ssh', [...args, 'slow'], { stdio: 'ignore' });
      ssh('-fNM', '-o', 'BatchMode=yes', '-i', join(sshd.dir, 'plain'));
      try {
        expect(await test({ endpoints: [url], via: via('slow') })).toMatchObject({ ok: true });
      } finally {
        ssh('-O', 'exit');
      }
    });

    it('reads and writes keys, and names a socket that it cannot reach', async () => {
      vi.stubEnv('PATH', sshd.path);
      const input = { endpoints: [url], via: via('bastion') };
      expect(await test(input)).toMatchObject({ ok: true });
      const { id: clusterId } = await client.call('clusters.addRemote', { ...input, name: 'far' });
      const key = bytes('/far');
      await client.call('keys.put', { clusterId, key, value: bytes('x'.repeat(1_000_000)) });
      expect(text((await client.call('keys.get', { clusterId, key }))?.value)).toHaveLength(1e6);
      for (const wrong of [
        { endpoints: [`unix://${dir}/missing`], via: via('bastion') },
        { endpoints: [url], via: via('restricted') },
      ]) {
        expect(await test(wrong)).toMatchObject({
          problem: 'refused',
          error: expect.stringContaining(`cannot reach ${dir}/`),
        });
      }
      expect(await test({ endpoints: [url], via: via('locked') })).toMatchObject({
        problem: 'way',
      });
    });
  });
});

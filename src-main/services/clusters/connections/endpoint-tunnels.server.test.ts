/** The connection test through SSH and proxies: it works with the user's own setup, and names the step that fails. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import type { Via } from '#contract/clusters/profiles.ts';
import { Access } from '#remote/access.ts';
import { Ssh } from '#remote/ssh/ssh.ts';
import { SshTunnel } from '#remote/ssh/ssh-tunnel.ts';
import { httpProxy } from '#remote/testing/proxies.ts';
import { hasSshd, startSshd, type TestSshd } from '#remote/testing/sshd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { MetricsSource } from '../../shared/metrics-source.ts';
import { testEndpoints } from './endpoint-test.ts';
import { accessSettings, withoutPassword } from './profile-access.ts';

let node: TestMember;
beforeAll(async () => {
  node = await startMember('raftdeck');
});
afterAll(() => node.dispose());

it.each(['50%off', 'x%41', 'a@b:c/ü'])(
  'keeps the proxy password %s when it is saved',
  async (password) => {
    const proxy = await httpProxy(
      new Map([['etcd.inside:2379', Number(node.address.split(':')[1])]]),
      password,
    );
    const url = proxy.url.replace('//', `//me:${encodeURIComponent(password)}@`);
    const saved = withoutPassword({ kind: 'proxy', url });
    const endpoints = ['etcd.inside:2379'];
    const settings = accessSettings(
      { endpoints, via: saved.open },
      { proxyPassword: saved.password },
      new Ssh(),
    );
    const tests = await testEndpoints(endpoints, settings).finally(() => proxy.close());
    expect(tests).toMatchObject([{ ok: true }]);
  },
);

/** Returns whether the member reports a leader at a metrics address behind a tunnel. */
async function scrapeLeader(via: Via, address: string): Promise<number | null> {
  const ssh = new Ssh();
  const input = { endpoints: ['etcd.inside:2379'], via, metricsEndpoints: [address] };
  const access = new Access(accessSettings(input, {}, ssh));
  try {
    // In the app, the connection to the client port has already logged in to the SSH host.
    if (via.kind === 'ssh') await testEndpoints([node.address], accessSettings(input, {}, ssh));
    const { metrics } = await new MetricsSource(access).scrape(
      access.metricsEndpoints[0] as string,
    );
    return metrics.value('etcd_server_has_leader');
  } finally {
    access.dispose();
    await ssh.dispose();
  }
}

it('reads a metrics address through a proxy', async () => {
  const proxy = await httpProxy(
    new Map([['etcd.inside:2381', Number(node.address.split(':')[1])]]),
  );
  const scrape = scrapeLeader({ kind: 'proxy', url: proxy.url }, 'etcd.inside:2381/metrics');
  expect(await scrape.finally(() => proxy.close())).toBe(1);
});

describe.skipIf(!hasSshd)('the connection test through SSH', inFull, () => {
  let sshd: TestSshd;
  let closed = '';
  let config = '';
  const file = (name: string) => join(sshd.dir, name);
  beforeAll(async () => {
    [sshd, closed] = await Promise.all([startSshd(), closedEndpoint()]);
    config = readFileSync(file('ssh_config'), 'utf8');
  });
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => sshd.close());

  /** `settings` take precedence over those of the test's hosts. */
  function configure(settings: string): void {
    vi.stubEnv('PATH', sshd.path);
    writeFileSync(
      file('ssh_config'),
      `${settings}\nHost *\nStrictHostKeyChecking accept-new\n${config}`,
    );
  }

  async function test(host: string, endpoint = node.address) {
    const ssh = new Ssh();
    const tests = testEndpoints([endpoint], { tunnel: new SshTunnel(host, ssh) });
    return (await tests.finally(() => ssh.dispose()))[0];
  }

  const portOf = (endpoint: string) => endpoint.split(':').at(-1);

  it('reads a metrics address on the loopback interface of the SSH host', async () => {
    configure('');
    expect(await scrapeLeader({ kind: 'ssh', host: 'bastion' }, node.address)).toBe(1);
    await expect(scrapeLeader({ kind: 'ssh', host: 'restricted' }, node.address)).rejects.toThrow();
  });

  it('reports a closed port, with and without TLS', async () => {
    configure('LogLevel QUIET');
    for (const scheme of ['http', 'https']) {
      expect(await test('bastion', `${scheme}://127.0.0.1:${portOf(closed)}`)).toMatchObject({
        problem: 'refused',
        error: expect.stringContaining('the SSH host bastion cannot reach'),
      });
    }
  });

  it.each([
    ['restricted', () => '', /does not allow forwarding/],
    ['locked', () => '', /^the SSH login to locked failed: .*Permission denied/],
    ['bastion', () => `Port ${portOf(closed)}`, /^cannot reach the SSH host bastion: .*refused/],
    [
      'bastion',
      () => `Host bastion\nProxyJump 127.0.0.1:${portOf(closed)}`,
      /^cannot reach the SSH host bastion: .*refused/,
    ],
    [
      'restricted',
      () => `Host restricted\nProxyJump bastion\nPort ${portOf(closed)}`,
      /^cannot reach the SSH host restricted: .*refused/,
    ],
  ])('names the failing step for %s (%#)', async (host, settings, error) => {
    configure(settings());
    expect(await test(host)).toMatchObject({ problem: 'way', error: expect.stringMatching(error) });
  });

  it('works through a jump host, and reports a closed port behind it', async () => {
    configure(`Host slow\nProxyJump bastion\nPermitLocalCommand no\nIdentityFile ${file('plain')}`);
    expect(await test('slow')).toMatchObject({ ok: true });
    expect(await test('slow', closed)).toMatchObject({ problem: 'refused' });
  });

  it('works with StdinNull and an unusual temporary folder', async () => {
    configure('StdinNull yes');
    mkdirSync(file('100% temp'));
    vi.stubEnv('TMPDIR', file('100% temp'));
    expect(await test('bastion')).toMatchObject({ ok: true });
  });

  it("reuses the user's open ControlMaster, and leaves it open", async () => {
    configure(`ControlMaster auto\nControlPath ${file('master')}`);
    const ssh = (...args: string[]) =>
      execFileSync('ssh', [...args, 'locked'], { stdio: 'ignore' });
    ssh('-i', file('plain'), '-fN');
    try {
      expect(await test('locked')).toMatchObject({ ok: true });
      expect(await test('locked')).toMatchObject({ ok: true });
    } finally {
      ssh('-O', 'exit');
    }
  });
});

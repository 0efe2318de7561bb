/** Runs the upgrade check on a healthy cluster with mutual TLS, by each route that can lead to it. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { httpProxy } from '#remote/testing/proxies.ts';
import { hasSshd } from '#remote/testing/sshd.ts';
import { Cable } from '#services/testing/cable.ts';
import { TestCluster } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { MutualTls, toHttps } from '../../support/mutual-tls.ts';
import { Shell } from './shell.ts';

const ETCD = builtEtcd('3.6.17');
const YES = /^0 The cluster can be upgraded/;

/** As with kubeadm, the members advertise another host than 127.0.0.1. */
const advertised = (url: string) => toHttps(url).replace('127.0.0.1', 'localhost');

describe.skipIf(ETCD === undefined)('the upgrade check of a healthy cluster', inFull, () => {
  const urls: string[] = [];
  let cluster: TestCluster;
  let certificates: string;

  beforeAll(async () => {
    cluster = await TestCluster.prepare({
      engine: 'etcd',
      command: [ETCD as string],
      count: 3,
      flags: ['--bcrypt-cost', '4'],
      advertisePeer: async (url) => advertised(url),
    });
    const tls = new MutualTls(cluster.at(0).dir);
    certificates = tls.client('operator').flags.join(' ');
    for (const member of cluster.members) {
      const url = await tls.addListener(member);
      urls.push(url);
      member.setFlag('advertise-client-urls', advertised(url));
      tls.securePeerPort(member);
    }
    await cluster.start();
  });
  afterAll(() => cluster?.dispose());

  async function check(endpoints: string[], via = '', shell = new Shell()): Promise<string> {
    await shell.succeed(
      shell.line(`connections add prod --endpoints ${endpoints} ${certificates} ${via}`),
    );
    const { code, stdout } = await shell.paste(shell.line('doctor --upgrade --cluster prod'));
    return `${code} ${stdout}`;
  }

  /** Returns the flags for a proxy that leads only to these URLs. */
  async function proxyTo(reachable: string[]): Promise<string> {
    const targets = reachable.map((url) => new URL(url));
    const proxy = await httpProxy(new Map(targets.map(({ host, port }) => [host, Number(port)])));
    onTestFinished(() => proxy.close());
    return `--proxy ${proxy.url}`;
  }

  test('says yes at an advertised address', async () => {
    expect(await check(urls.slice(0, 1).map(advertised))).toMatch(YES);
  });

  test("says yes at 127.0.0.1 on a member's host", async () => {
    expect(await check(urls.slice(0, 1))).toMatch(YES);
  });

  test.skipIf(!hasSshd)('says yes through SSH to 127.0.0.1', async () => {
    const shell = new Shell();
    expect(await check(urls.slice(0, 1), await shell.throughSsh(), shell)).toMatch(YES);
  });

  test('says yes at forwarded client ports if the peer ports can be reached', async () => {
    const cables = urls.map((url) => new Cable(url));
    for (const cable of cables) onTestFinished(() => cable.close());
    const forwarded = await Promise.all(cables.map((cable) => cable.open()));
    expect(await check(forwarded.map(toHttps))).toMatch(YES);
  });

  test('says yes through a proxy only if that leads to the peer ports', async () => {
    const peers = cluster.members.map(({ peerUrl }) => peerUrl);
    expect(await check(urls, await proxyTo([...urls, ...peers]))).toMatch(YES);
    expect(await check(urls, await proxyTo(urls))).toMatch(/^2 .*peer port cannot be reached/s);
  });

  test('gives a restricted user a command that says yes as root', async () => {
    enableAuth((...args) => etcdctl('--endpoints', cluster.at(0).address, ...args));
    const shell = new Shell();
    const route = `--endpoints ${urls[0]} ${certificates} --user somebody:word`;
    const { stdout } = await shell.paste(shell.line(`doctor --upgrade --json ${route}`));
    const again = await shell.paste(
      `ETCDCTL_PASSWORD=secret ${JSON.parse(stdout).steps.at(-1).command}`,
    );
    expect(`${again.code} ${again.stdout}`).toMatch(YES);
  });
});

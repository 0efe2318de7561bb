/** Three etcd members with TLS and a login, each behind a slow link whose address it advertises. */
import { onTestFinished } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import type { CallInput } from '#contract/calls.ts';
import { Authority } from '#remote/testing/certificates.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { type LinkSpeed, SlowLink } from '#remote/testing/slow-link.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { etcdctl, TestCluster } from '#test/support/cluster.ts';

export interface DistantCluster {
  cluster: TestCluster;
  /** The advertised URLs, in the order of the members. */
  urls: string[];
  ca: string;
  /** Logs in as root. */
  credentials: Pick<CallInput<'clusters.addRemote'>, 'tls' | 'user'>;
}

/** The cluster is disposed of when the test ends. Its members also listen directly, without TLS. */
export async function startDistantCluster(speed: LinkSpeed): Promise<DistantCluster> {
  const authority = new Authority(await tempDir());
  const { cert, key } = await authority.sign('server', 'IP:127.0.0.1');
  const flags = ['--cert-file', cert, '--key-file', key];
  const cluster = await TestCluster.prepare({ engine: 'etcd', count: 3, flags });
  onTestFinished(() => cluster.dispose());
  const urls: string[] = [];
  for (const [i, port] of (await freePorts(cluster.members.length)).entries()) {
    const [member, secureUrl] = [cluster.at(i), `https://127.0.0.1:${port}`];
    const link = await SlowLink.open(speed);
    onTestFinished(() => link.close());
    link.leadsTo(secureUrl);
    const url = link.url.replace('http:', 'https:');
    member.setFlag('listen-client-urls', `${member.clientUrl},${secureUrl}`);
    member.setFlag('advertise-client-urls', url);
    urls.push(url);
  }
  await cluster.start();
  enableAuth((...args) => etcdctl([cluster.at(0).address], ...args));
  const { ca } = authority;
  const tls = { ca: { kind: 'file', path: ca } } as const;
  return { cluster, urls, ca, credentials: { tls, user: { name: 'root', password: 'secret' } } };
}

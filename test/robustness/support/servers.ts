import { ETCD_RELEASE } from '#base/etcd-release.ts';
import type { ClusterOptions } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';

const etcd = builtEtcd(ETCD_RELEASE);

/** Our node and the etcd release that it reports, for tests that give both the same input. */
export const SERVERS: readonly { name: string; server: ClusterOptions; isMissing: boolean }[] = [
  { name: 'the node', server: {}, isMissing: false },
  {
    name: `etcd ${ETCD_RELEASE}`,
    server: { engine: 'etcd', command: etcd === undefined ? undefined : [etcd] },
    isMissing: etcd === undefined,
  },
];

import { until } from '#base/testing/wait.ts';
import { MemberAddRequest, MemberListRequest, MemberRemoveRequest } from '#proto/etcd/rpc.ts';
import type { TestClient } from '../../support/client.ts';
import { removeDir } from '../../support/cluster.ts';
import { unary } from './calls.ts';
import type { Scene } from './faults.ts';

/** Members must have been connected for a while before a membership change is allowed. */
const CHANGE_MS = 180_000;

/** Removes member i, wipes its data and adds it back. Each step is retried until the member list confirms it. */
export async function replaceMember({ recorder, cluster }: Scene, i: number): Promise<void> {
  const other = cluster.at((i + 1) % cluster.members.length).client;
  const lost = cluster.at(i);
  const { peerUrl } = lost;
  recorder.fault('replace', [`m${i}`]);
  await until(
    `m${i} is removed`,
    async () => {
      const known = await memberAt(other, peerUrl);
      if (known === 'unknown') return undefined;
      if (known === undefined) return true;
      const request = MemberRemoveRequest.fromPartial({ ID: known.ID });
      await unary(other.cluster.memberRemove.bind(other.cluster), request).catch(() => {});
      return undefined;
    },
    CHANGE_MS,
  );
  await lost.kill();
  removeDir(lost.dataDir);
  lost.setFlag('initial-cluster-state', 'existing');
  await until(
    `m${i} is added`,
    async () => {
      const known = await memberAt(other, peerUrl);
      if (known === 'unknown') return undefined;
      if (known !== undefined) return true;
      const request = MemberAddRequest.fromPartial({ peerURLs: [peerUrl] });
      await unary(other.cluster.memberAdd.bind(other.cluster), request).catch(() => {});
      return undefined;
    },
    CHANGE_MS,
  );
  lost.run();
}

async function memberAt({ cluster }: TestClient, peerUrl: string) {
  try {
    const { members } = await unary(cluster.memberList.bind(cluster), MemberListRequest.create({}));
    return members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
  } catch {
    return 'unknown' as const;
  }
}

import { CodedError, errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { PeerMembers } from '#proto/raftdeck/internal.ts';
import { type NodeConfig, parseUrl } from '../../config.ts';
import type { NodeIo, NodeNetwork } from '../../io.ts';
import { ETCD_API_VERSION, NODE_VERSION } from '../../version.ts';

export interface JoinedCluster {
  clusterId: bigint;
  memberId: bigint;
  members: Member[];
}

/** How long to retry until the responding members know a newly added member. */
const JOIN_TIMEOUT_MS = 5_000;
const RETRY_MS = 200;

/**
 * Fetches the member list from the members in --initial-cluster. This node must have been added before, and is
 * identified by its peer URLs. All members are queried for several seconds, because one may not have applied the
 * addition yet, may lag permanently, or may have been removed without knowing it. Rejects with JoinFailed and a hint.
 */
export async function joinCluster(
  config: NodeConfig,
  { clock, network }: Pick<NodeIo, 'clock' | 'network'>,
  logger: Logger,
): Promise<JoinedCluster> {
  const deadlineMs = clock.nowMs() + JOIN_TIMEOUT_MS;
  for (;;) {
    const joined = await askAll(config, network, logger);
    if (joined !== undefined) return joined;
    if (clock.nowMs() >= deadlineMs) break;
    await new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
  }
  const urls = sorted(config.initialAdvertisePeerUrls);
  throw new CodedError('JoinFailed', `the cluster has no member with the peer URLs ${urls}`, {
    hint: `Add it first: etcdctl member add ${config.name} --peer-urls=${urls}`,
  });
}

/** Queries the members in sequence until one knows this node. Returns undefined if some respond but none knows it. */
async function askAll(
  config: NodeConfig,
  network: NodeNetwork,
  logger: Logger,
): Promise<JoinedCluster | undefined> {
  const versions = { version: NODE_VERSION, apiVersion: ETCD_API_VERSION };
  const urls = urlsOfOthers(config);
  let responses = 0;
  let conflict: CodedError | undefined;
  for (const url of urls) {
    let response: PeerMembers;
    try {
      response = await network.askMembers(parseUrl(url), versions);
    } catch (error) {
      logger.warn('no response from a member of the cluster', { url, reason: errorMessage(error) });
      continue;
    }
    responses++;
    const { clusterId, members } = response;
    const self = findSelf(config, members);
    conflict ??= conflictOf(config, self);
    if (self !== undefined && conflictOf(config, self) === undefined) {
      return { clusterId, memberId: self.ID, members };
    }
  }
  if (conflict !== undefined) throw conflict;
  if (responses > 0) return undefined;
  throw new CodedError(
    'JoinFailed',
    urls.length === 0
      ? '--initial-cluster names no other member of the cluster to join'
      : `no member of the cluster responded at ${urls.join()}`,
    { hint: 'List the existing members in --initial-cluster, and check that they are running.' },
  );
}

function urlsOfOthers(config: NodeConfig): string[] {
  const own = new Set(config.initialAdvertisePeerUrls);
  return config.initialCluster
    .filter(({ name }) => name !== config.name)
    .flatMap(({ peerUrls }) => peerUrls)
    .filter((url) => !own.has(url));
}

function findSelf(config: NodeConfig, members: readonly Member[]): Member | undefined {
  const urls = sorted(config.initialAdvertisePeerUrls);
  return members.find(({ peerURLs }) => sorted(peerURLs) === urls);
}

/** Returns an error if the peer URLs belong to a member with a different name. */
function conflictOf(config: NodeConfig, self: Member | undefined): CodedError | undefined {
  if (self === undefined || self.name === '' || self.name === config.name) return undefined;
  const urls = sorted(config.initialAdvertisePeerUrls);
  return new CodedError('JoinFailed', `the peer URLs ${urls} belong to member ${self.name}`, {
    hint: 'Use its --name, or other peer URLs.',
  });
}

function sorted(urls: readonly string[]): string {
  return [...urls].sort().join();
}

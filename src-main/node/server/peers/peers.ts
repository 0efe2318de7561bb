import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { Message, PeerCall, PeerReply } from '#proto/raftdeck/raft.ts';
import type { InternalRequestBody, StateMachine } from '../../apply/types.ts';
import { isSecure } from '../../config/values.ts';
import { type NodeConfig, parseUrl } from '../../config.ts';
import type { NodeIo } from '../../io.ts';
import {
  type PeerAddress,
  type PeerHandler,
  type PeerIdentity,
  type PeerNetwork,
  STALL_TIMEOUT_MS,
} from '../../peer/types.ts';
import { ETCD_API_VERSION, NODE_VERSION } from '../../version.ts';
import type { WalMetadata } from '../../wal/types.ts';
import type { RaftGroup } from '../group/group.ts';
import { GROUP } from '../start/bootstrap.ts';
import { markRemoved } from '../start/data-dir.ts';
import type { LoggedUrls } from '../start/logged-urls.ts';
import { versionToPropose } from './cluster-version.ts';
import { PeerCalls } from './peer-calls.ts';

export interface PeersDeps extends Pick<NodeIo, 'clock' | 'startMs' | 'disk' | 'network'> {
  config: NodeConfig;
  identity: WalMetadata;
  state: StateMachine;
  /** The changes that were only in the log at startup. Committing them may need a connection to their URLs. */
  loggedUrls: readonly LoggedUrls[];
  logger: Logger;
  group(): RaftGroup;
  /** Called before another member's messages are handled. */
  received(from: bigint, messages: Message[]): void;
  /** Called when the members or their roles have changed. */
  membersChanged(): void;
  /** Handles a request from another member. */
  handlePeerCall(call: PeerCall): Promise<PeerReply>;
  propose(request: InternalRequestBody): Promise<unknown>;
  onFatal(error: unknown): void;
  onRemoved(): void;
}

/** Manages the other members: the connections, peer requests and the cluster version. */
export class Peers {
  readonly transport: PeerNetwork;
  readonly calls: PeerCalls;
  readonly #deps: PeersDeps;
  #changesSeen = -1;
  #membersSeen = '';
  #isLearner = false;
  #removed = false;

  constructor(deps: PeersDeps) {
    const { config, identity, clock, startMs, logger } = deps;
    this.#deps = deps;
    const advertised = () => parseUrl(this.#ownPeerUrl());
    const self: PeerIdentity = {
      clusterId: identity.clusterId,
      memberId: identity.memberId,
      version: NODE_VERSION,
      apiVersion: ETCD_API_VERSION,
      startMs,
      get host() {
        return advertised().host;
      },
      get port() {
        return advertised().port;
      },
      get secure() {
        return advertised().secure;
      },
    };
    const listen = config.listenPeerUrls.map(parseUrl);
    const stallTimeoutMs = Math.max(STALL_TIMEOUT_MS, 2 * config.electionTimeoutMs);
    this.transport = deps.network.open(
      { self, listen, maxRequestBytes: config.maxRequestBytes, stallTimeoutMs, logger },
      this.#handler(),
    );
    this.calls = new PeerCalls(clock, (to, call) => this.transport.call(to, call));
  }

  /** Whether this member is a learner. */
  get isLearner(): boolean {
    return this.#isLearner;
  }

  /** Rejects with PortInUse. */
  async start(): Promise<void> {
    await this.transport.start();
    // The initial members are not reported as a change.
    this.#followMembers();
  }

  send(messages: Message[]): void {
    this.transport.send(GROUP, messages);
  }

  async stop(): Promise<void> {
    this.calls.stop();
    await this.transport.stop();
  }

  /** Updates the connections to match the membership, and stops this member if it was removed. */
  membershipMayHaveChanged(): void {
    const { state, identity } = this.#deps;
    if (state.isRemoved(identity.memberId)) this.#leave();
    if (!this.#followMembers()) return;
    this.#deps.membersChanged();
    this.decideClusterVersion();
  }

  /** Returns false if the members are unchanged. */
  #followMembers(): boolean {
    const { state, identity } = this.#deps;
    if (state.memberChanges === this.#changesSeen) return false;
    this.#changesSeen = state.memberChanges;
    const members = state.members();
    const seen = members
      .map((member) => `${member.ID}${member.isLearner ? '~' : '='}${this.#peerUrlsOf(member)}`)
      .join();
    if (seen === this.#membersSeen) return false;
    this.#membersSeen = seen;
    this.#isLearner = members.some(({ ID, isLearner }) => ID === identity.memberId && isLearner);
    const peers = members.flatMap((member): PeerAddress[] => {
      const [url, ...others] = member.ID === identity.memberId ? [] : this.#peerUrlsOf(member);
      const alternatives = [...others, ...this.#unappliedUrlsOf(member.ID)].map(parseUrl);
      return url === undefined ? [] : [{ id: member.ID, ...parseUrl(url), alternatives }];
    });
    this.transport.setPeers(peers);
    return true;
  }

  /**
   * Proposes a new cluster version if one is due. The leader calls this when it is elected, when a member connects, and
   * when the members change, because the last member of an older version may have been removed.
   */
  decideClusterVersion(): void {
    const { group, state, identity, config, propose, logger } = this.#deps;
    if (!group().raft.isLeader) return;
    const version = versionToPropose({
      members: state.members(),
      agreed: state.clusterVersion(),
      strict: config.strictCapability,
      versionOf: (id) =>
        id === identity.memberId ? ETCD_API_VERSION : this.transport.apiVersion(id),
    });
    if (version === undefined) return;
    propose({ $case: 'clusterVersion', value: { version } }).then(
      () => logger.info('cluster version', { version }),
      (error: unknown) =>
        // The next leader or the next connection retries.
        logger.debug('cluster version not set', { reason: errorMessage(error) }),
    );
  }

  /** Returns this member's peer URL from the log or the state, which may be newer than the flags. */
  #ownPeerUrl(): string {
    const { state, identity, config } = this.#deps;
    const own = state.members().find(({ ID }) => ID === identity.memberId);
    const url = this.#unappliedUrlsOf(identity.memberId)[0] ?? (own && this.#peerUrlsOf(own)[0]);
    return url ?? (config.initialAdvertisePeerUrls[0] as string);
  }

  /** Returns the member's peer URLs that are only in the log, newest first. */
  #unappliedUrlsOf(id: bigint): string[] {
    const { loggedUrls, state } = this.#deps;
    return loggedUrls
      .filter(({ memberId, index }) => memberId === id && index > state.appliedIndex)
      .flatMap(({ peerUrls }) => this.#peerUrlsOf({ peerURLs: peerUrls }));
  }

  /**
   * Returns the URLs at which a member may listen. While it moves, it has one for each port. While TLS is being enabled
   * or disabled, members have a URL for each scheme, and all of them listen on the same scheme as this one.
   */
  #peerUrlsOf({ peerURLs }: Pick<Member, 'peerURLs'>): string[] {
    const isTls = this.#deps.config.listenPeerUrls.some(isSecure);
    const usable = peerURLs.filter((url) => isSecure(url) === isTls);
    return usable.length > 0 ? usable : peerURLs.slice(0, 1);
  }

  #handler(): PeerHandler {
    const { state, identity, group, received } = this.#deps;
    return {
      isRemoved: (id) => state.isRemoved(id),
      members: () => ({ clusterId: identity.clusterId, members: state.members() }),
      connected: () => {
        this.decideClusterVersion();
        // Proposals may be waiting for this connection.
        group().driver.wake();
      },
      removed: () => this.#leave(),
      messages: (index, from, messages) => {
        if (index !== GROUP) return;
        received(from, messages);
        group().receive(messages);
      },
      busy: (from, stalledMs) => group().driver.peerBusy(from, stalledMs),
      calls: (from, calls) => {
        for (const call of calls) void this.#reply(from, call);
      },
      replies: (_from, replies) => this.calls.replies(replies),
      unreachable: (id) => group().driver.unreachable(id),
      ended: (id) => this.calls.processEnded(id),
      snapshot: (from, header, chunks) => group().snapshots.receive(from, header, chunks),
    };
  }

  async #reply(from: bigint, call: PeerCall): Promise<void> {
    this.transport.reply(from, await this.#deps.handlePeerCall(call));
  }

  /**
   * Stops this member after an election timeout, so that pending calls complete and the others learn of the removal (as
   * in etcd).
   */
  #leave(): void {
    if (this.#removed) return;
    this.#removed = true;
    const { logger, clock, disk, config, onRemoved, onFatal } = this.#deps;
    logger.warn('this member was removed from the cluster');
    const marked = markRemoved(disk.files, config.dataDir);
    // A failure is reported when the timer fires.
    marked.catch(() => {});
    clock.setTimer(config.electionTimeoutMs, () => {
      marked.then(onRemoved, onFatal);
    });
  }
}

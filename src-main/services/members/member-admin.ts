import { assert } from '../../base/assert.ts';
import { idToHex } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/disposable.ts';
import { Sequencer } from '../../base/sequencer.ts';
import type { CallOutput, CallParsed } from '../../contract/calls.ts';
import { can } from '../../contract/clusters/capabilities.ts';
import type { MemberRow, MemberTable, PromotionRisk } from '../../contract/members/members.ts';
import { type MemberAction, quorumEffect } from '../../contract/members/quorum.ts';
import type { NodeView } from '../../contract/overview/overview.ts';
import { featuresMessage } from '../../messages/features.ts';
import { MaintenanceService, Member } from '../../proto/etcd/rpc.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import type { NodeDefinition } from '../../supervisor/definition.ts';
import { clientUrl, peerUrl } from '../../supervisor/layout.ts';
import { nextNode } from '../../supervisor/node-data.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { isMemberList, uniqueNames } from '../overview/member-list.ts';
import { failure } from '../shared/errors.ts';
import { addDatabaseNode, removeDatabaseNode } from './database-nodes.ts';
import { restartAlone } from './force-new-cluster.ts';
import { MemberChanger } from './member-change.ts';
import { MemberClient } from './member-client.ts';
import { isSame, readdress } from './member-urls.ts';

/** How often to retry resolving an interrupted change, until the cluster can report its outcome. */
const SETTLE_EVERY_MS = 1_000;
const LIST_TIMEOUT_MS = 3_000;
const MOVE_TIMEOUT_MS = 10_000;
/** How long a forced new cluster may take to serve, before the call fails and the change completes in the background. */
const FORCE_TIMEOUT_MS = 60_000;
/**
 * A slow member is not down, so a change that would lose the quorum is re-checked for this long before it is rejected.
 */
const RECHECK_FOR_MS = 5_000;
const RECHECK_EVERY_MS = 250;

export interface MemberAdminOptions {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  supervisor: ClusterSupervisor | null;
  clock: Clock;
}

/**
 * Changes the membership of one cluster. A local node is marked in the cluster definition before the request is sent.
 * If a mark is found later, the member list decides whether the change is completed or rolled back.
 */
export class MemberAdmin implements Disposable {
  readonly #options: MemberAdminOptions;
  readonly #changer: MemberChanger;
  #cancelSettle: () => void = () => {};
  #isRaftdeck: boolean | undefined;
  #disposed = false;
  /** The members at the start of the last change. */
  #found: readonly Member[] = [];
  /** etcd allows only one membership change at a time. */
  readonly #sequencer = new Sequencer();

  constructor(options: MemberAdminOptions) {
    this.#options = options;
    this.#changer = new MemberChanger(options.etcd, options.clock);
    if (this.#unsettled().length > 0) this.#settleLater();
  }

  /** Settles when no change is in progress, which is soon after `dispose`. */
  get idle(): Promise<unknown> {
    return this.#sequencer.idle;
  }

  async list(): Promise<MemberTable> {
    const { etcd, supervisor, monitor } = this.#options;
    const { members } = await etcd.memberList({ timeoutMs: LIST_TIMEOUT_MS });
    await monitor.freshOverview();
    if (!isMemberList(members)) return this.#respondingMembers();
    // Another client may have promoted a learner.
    if (supervisor !== null) this.#useVoterEndpoints(supervisor, members);
    const hasLearner = members.some((member) => member.isLearner);
    const canUpdate = supervisor === null && hasLearner;
    const isLearnerUrlFixed = canUpdate && (await etcd.mayBe('learnerUpdateMakesVoter'));
    const promotionRisks = hasLearner ? await this.#promotionRisks() : [];
    const isRaftdeck = supervisor === null && (await this.#runsRaftdeck());
    return {
      ...this.#table(members),
      isLearnerUrlFixed,
      promotionRisks,
      ...(isRaftdeck && { isRaftdeck }),
    };
  }

  /** Only Raftdeck nodes have the Inspect service, even if they reject this user. A definite result is cached. */
  async #runsRaftdeck(): Promise<boolean> {
    const { etcd, monitor } = this.#options;
    const online = monitor.overview().nodes.find(({ reach }) => reach === 'answers');
    if (this.#isRaftdeck !== undefined || online === undefined) return this.#isRaftdeck ?? false;
    this.#isRaftdeck = await etcd.inspectRaft(online.clientUrl, Number.MAX_SAFE_INTEGER).then(
      () => true,
      ({ code }: { code?: string }) => ({ PermissionDenied: true, Unsupported: false })[code ?? ''],
    );
    return this.#isRaftdeck ?? false;
  }

  /** A gRPC proxy does not provide the member list, so this lists the members that have responded. */
  #respondingMembers(): MemberTable {
    const { nodes } = this.#options.monitor.overview();
    const members = nodes.flatMap(({ memberId, name }) =>
      memberId === null ? [] : [{ ...Member.create(), ID: toId(memberId), name }],
    );
    return { ...this.#table(members), isPartial: true };
  }

  async #promotionRisks(): Promise<PromotionRisk[]> {
    const { etcd } = this.#options;
    const isForgotten = await etcd.mayBe('promotionIsForgotten');
    const endsServer = await etcd.mayBe('promotionEndsServer');
    return [
      ...(isForgotten ? (['upgrade'] as const) : []),
      ...(endsServer ? (['crash'] as const) : []),
    ];
  }

  #table(members: readonly Member[]): MemberTable {
    const { nodes } = this.#options.monitor.overview();
    const leader = nodes.find((node) => node.role === 'leader');
    const names = uniqueNames(members);
    const rows = members.map((member, i) => this.#row(member, names[i] ?? '', nodes, leader));
    return {
      members: rows.sort((a, b) => a.name.localeCompare(b.name)),
      leaderId: leader?.memberId ?? null,
      token: this.#options.supervisor?.definition.token ?? null,
      unsettled: this.#unsettled().map((node) => node.name),
      waiting: this.#changer.waiting,
    };
  }

  add(input: CallParsed<'members.add'>): Promise<CallOutput<'members.add'>> {
    return this.#sequencer.take(async () => {
      const { supervisor } = this.#options;
      if (supervisor !== null && this.#isOnDatabase)
        return addDatabaseNode({ ...this.#options, supervisor });
      await this.#check('add', null, input.insist);
      if (supervisor !== null) return this.#addLocal(supervisor);
      if (input.peerUrls === undefined)
        throw failure('InvalidArgument', featuresMessage('peerUrlsRequired'));
      return { id: await this.#memberAdd(input.peerUrls), name: null };
    });
  }

  promote(input: CallParsed<'members.promote'>): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      const { etcd, supervisor } = this.#options;
      await this.#check('promote', input.id, input.insist);
      const id = toId(input.id);
      await this.#changer.run({
        make: (limits) => etcd.memberPromote(id, limits).then(() => true),
        doneBy: (members) =>
          members.some((member) => member.ID === id && !member.isLearner) || undefined,
        missing: () => this.#missing(input.id),
      });
      if (supervisor !== null) await this.#followNodes(supervisor);
      return {};
    });
  }

  update(input: CallParsed<'members.update'>): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      if (this.#options.supervisor !== null) {
        throw failure('Unsupported', featuresMessage('localPortsFixed'));
      }
      const row = await this.#check('update', input.id, input.insist);
      if (row?.isLearner && (await this.#options.etcd.mayBe('learnerUpdateMakesVoter'))) {
        throw failure(
          'Unsupported',
          featuresMessage('learnerUrlFixed'),
          featuresMessage('readdLearner'),
        );
      }
      const { peerUrls } = input;
      const id = toId(input.id);
      return this.#changer.run({
        make: (limits) => this.#options.etcd.memberUpdate(id, peerUrls, limits).then(() => ({})),
        doneBy: (members) =>
          members.some((member) => member.ID === id && isSame(member.peerURLs, peerUrls))
            ? {}
            : undefined,
      });
    });
  }

  remove(input: CallParsed<'members.remove'>): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      const { supervisor } = this.#options;
      if (supervisor !== null && this.#isOnDatabase) {
        await removeDatabaseNode({ ...this.#options, supervisor }, input.id);
        return {};
      }
      const row = await this.#check('remove', input.id, input.insist);
      const node = supervisor?.definition.nodes.find((other) => other.name === row?.node);
      if (supervisor === null || node === undefined) {
        await this.#memberRemove(toId(input.id));
        return {};
      }
      const change = input.deleteData ? 'removingWithData' : 'removing';
      await mark(supervisor, node.name, change);
      try {
        await this.#memberRemove(toId(input.id));
      } catch (error) {
        // The change may have been applied despite the error, so check the member list.
        await this.#settleNow();
        if (supervisor.definition.nodes.every((other) => other.name !== node.name)) return {};
        throw error;
      }
      await this.#removeLocal(supervisor, node.name, input.deleteData);
      return {};
    });
  }

  forceNewCluster({ node }: { node: string }): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      const { supervisor, monitor } = this.#options;
      assert(supervisor !== null, 'only a local cluster has the capability');
      try {
        await restartAlone(supervisor, monitor, node);
      } finally {
        if (this.#unsettled().length > 0) this.#settleLater();
      }
      await this.#settleForced(node);
      return {};
    });
  }

  /** Completes an interrupted `forceNewCluster` now, because a command may exit before the background attempt. */
  async resumeForced(): Promise<void> {
    const forced = this.#unsettled().find(({ change }) => change === 'forcing');
    if (forced !== undefined) await this.#sequencer.take(() => this.#settleForced(forced.name));
  }

  async #settleForced(name: string): Promise<void> {
    const { clock } = this.#options;
    const deadlineMs = clock.nowMs() + FORCE_TIMEOUT_MS;
    while (this.#unsettled().length > 0) {
      if (this.#disposed || clock.nowMs() >= deadlineMs) {
        const hint = featuresMessage('checkSurvivorLog');
        throw failure('Timeout', featuresMessage('survivorNotServing', { name }), hint);
      }
      await new Promise<void>((resolve) => clock.setTimer(RECHECK_EVERY_MS, resolve));
      await this.#settleNow();
    }
  }

  /** Changes the peer URLs of a local cluster's nodes, and resolves when all running nodes have applied them. */
  readdress(
    urlsOf: (node: NodeDefinition) => string[],
    running?: readonly NodeDefinition[],
  ): Promise<void> {
    const { etcd, supervisor } = this.#options;
    const nodes = supervisor?.definition.nodes ?? [];
    if (supervisor !== null && this.#isOnDatabase) return Promise.resolve();
    return this.#sequencer.take(() =>
      readdress({ etcd, changer: this.#changer, nodes }, urlsOf, running),
    );
  }

  async moveLeader(input: { id: string }): Promise<Record<string, never>> {
    const { nodes } = await this.#options.monitor.freshOverview();
    const leader = nodes.find((node) => node.role === 'leader');
    if (leader === undefined) throw failure('NoLeader', featuresMessage('noLeader'));
    // Only the leader can transfer the leadership.
    const line = new MemberClient(this.#options.etcd, leader);
    try {
      const channel = await line.connect();
      const request = { targetID: toId(input.id) };
      await channel.unary(MaintenanceService.moveLeader, request, { timeoutMs: MOVE_TIMEOUT_MS });
    } finally {
      line.dispose();
    }
    this.#options.monitor.poke();
    return {};
  }

  /** Moves the leadership away from a node, if it leads and another voter is online. */
  async handOver(name: string): Promise<void> {
    const { nodes, leader } = await this.#options.monitor.freshOverview();
    const id = nodes.find(
      ({ role, reach }) => role === 'follower' && reach === 'answers',
    )?.memberId;
    if (leader === name && id) await this.moveLeader({ id });
  }

  dispose(): void {
    this.#disposed = true;
    this.#changer.dispose();
    this.#cancelSettle();
  }

  async #addLocal(supervisor: ClusterSupervisor): Promise<{ id: string; name: string }> {
    const { clusterDir, definition } = supervisor;
    const next = await nextNode(clusterDir, definition);
    const node: NodeDefinition = { ...next, joins: true, change: 'adding' };
    const { name } = node;
    await supervisor.setNodes([...definition.nodes, node]);
    let id: string;
    try {
      id = await this.#memberAdd([peerUrl(node)]);
    } catch (error) {
      // The change may have been applied despite the error, so check the member list.
      await this.#settleNow();
      throw error;
    }
    await this.#startLocal(supervisor, name);
    return { id, name };
  }

  async #startLocal(supervisor: ClusterSupervisor, name: string): Promise<void> {
    await mark(supervisor, name, undefined);
    await this.#followNodes(supervisor);
    await supervisor.startNode(name);
  }

  async #removeLocal(
    supervisor: ClusterSupervisor,
    name: string,
    deleteData: boolean,
  ): Promise<void> {
    await supervisor.removeNode(name, deleteData);
    await this.#followNodes(supervisor);
  }

  async #followNodes(supervisor: ClusterSupervisor): Promise<void> {
    const members = await this.#changer.membersNow(certainMembers(supervisor)).catch(() => []);
    this.#useVoterEndpoints(supervisor, members);
    this.#options.monitor.poke();
  }

  /** Restricts the endpoints to voting members if there are any, because a learner rejects most requests. */
  #useVoterEndpoints({ definition }: ClusterSupervisor, members: readonly Member[]): void {
    const urls = members.filter(({ isLearner }) => !isLearner).flatMap((one) => one.peerURLs);
    const voters = definition.nodes.filter((node) => urls.includes(peerUrl(node)));
    const called = voters.length > 0 ? voters : definition.nodes;
    this.#options.etcd.setEndpoints(called.map(clientUrl));
  }

  /** Peer URLs are unique, so they show whether the member was added. */
  #memberAdd(peerURLs: string[]): Promise<string> {
    const request = { peerURLs, isLearner: true };
    return this.#changer.run({
      make: async (limits) => {
        const { member } = await this.#options.etcd.memberAdd(request, limits);
        if (member === undefined) throw failure('Internal', featuresMessage('noMemberInResponse'));
        return idToHex(member.ID);
      },
      doneBy: (members) => {
        const added = members.find((member) => isSame(member.peerURLs, peerURLs));
        return added === undefined ? undefined : idToHex(added.ID);
      },
      missing: () => this.#missing(null),
    });
  }

  #memberRemove(id: bigint): Promise<true> {
    return this.#changer.run({
      make: (limits) => this.#options.etcd.memberRemove(id, limits).then(() => true as const),
      doneBy: (members) => (members.some((member) => member.ID === id) ? undefined : true),
      missing: () => this.#missing(null),
    });
  }

  /** Rejects a change that would lose the quorum, unless `insist` is set. Throws NotFound for an unknown member. */
  async #check(
    action: MemberAction,
    id: string | null,
    insist: boolean,
  ): Promise<MemberRow | null> {
    const found = await this.#changer.members();
    if (!isMemberList(found)) {
      const hint = featuresMessage('connectToMember');
      throw failure('Unsupported', featuresMessage('proxyHidesMembers'), hint);
    }
    this.#found = found;
    const assess = () => {
      const rows = this.#table(found).members;
      return { rows, effect: quorumEffect(rows, action, id) };
    };
    await this.#options.monitor.freshOverview();
    let seen = assess();
    const row = seen.rows.find((member) => member.id === id) ?? null;
    if (id !== null && row === null)
      throw failure('NotFound', featuresMessage('unknownMember', { name: id }));
    const { clock } = this.#options;
    const deadlineMs = clock.nowMs() + RECHECK_FOR_MS;
    const needsRecheck = () =>
      !insist &&
      !this.#disposed &&
      seen.effect.risk === 'noQuorum' &&
      // A process that is known to be stopped has no error, so there is nothing to wait for.
      seen.rows.some((member) => !member.isUp && member.error !== null);
    while (needsRecheck() && clock.nowMs() < deadlineMs) {
      await new Promise<void>((resolve) => clock.setTimer(RECHECK_EVERY_MS, resolve));
      await this.#options.monitor.freshOverview();
      seen = assess();
    }
    const { after, risk } = seen.effect;
    if (risk === 'lastVoter') {
      throw failure('FailedPrecondition', featuresMessage('lastVoter'));
    }
    if (risk !== 'noQuorum' || insist) return row;
    throw failure(
      'FailedPrecondition',
      featuresMessage('wouldLoseQuorum', {
        up: after.up,
        voters: after.voters,
        quorum: after.quorum,
      }),
    );
  }

  /** Returns the voting members that are certainly down, and the given learner if it is down. */
  #missing(learnerId: string | null): string[] {
    const rows = this.#table(this.#found).members;
    const isNeeded = (row: MemberRow) => !row.isLearner || row.id === learnerId;
    const isGone = (row: MemberRow) => row.name === '' || !(row.isUp || row.isUnseen);
    return rows.filter((row) => isNeeded(row) && isGone(row)).map(({ name, id }) => name || id);
  }

  #row(member: Member, name: string, nodes: NodeView[], leader: NodeView | undefined): MemberRow {
    const id = idToHex(member.ID);
    const definition = this.#options.supervisor?.definition.nodes.find((node) =>
      member.peerURLs.includes(peerUrl(node)),
    );
    const seen = nodes.find(
      (node) => node.memberId === id || (definition !== undefined && node.name === definition.name),
    );
    const isUp = seen?.reach === 'answers' || seen?.reach === 'refuses';
    const [committed, applied] = [leader?.commitIndex ?? null, seen?.appliedIndex ?? null];
    return {
      id,
      name: member.name === '' ? (definition?.name ?? '') : name,
      role: member.isLearner && isUp ? 'learner' : (seen?.role ?? 'unknown'),
      isLearner: member.isLearner,
      isUp,
      isUnseen: seen?.reach === 'unseen',
      peerUrls: member.peerURLs,
      clientUrls: member.clientURLs,
      version: seen?.version ?? null,
      raftLag:
        isUp && committed !== null && applied !== null ? Math.max(0, committed - applied) : null,
      dbSizeBytes: seen?.dbSizeBytes ?? null,
      error: seen?.error ?? null,
      node: definition?.name ?? null,
    };
  }

  get #isOnDatabase(): boolean {
    return can(this.#options.monitor.summary(), 'database');
  }

  #unsettled(): NodeDefinition[] {
    const nodes = this.#options.supervisor?.definition.nodes ?? [];
    return nodes.filter((node) => node.change !== undefined);
  }

  #settleLater(): void {
    if (this.#disposed) return;
    this.#cancelSettle();
    this.#cancelSettle = this.#options.clock.setTimer(SETTLE_EVERY_MS, () => {
      void this.#sequencer.take(() => this.#settleNow());
    });
  }

  /**
   * Completes or rolls back interrupted changes according to the member list. Retries later if the list is unavailable.
   */
  async #settleNow(): Promise<void> {
    const { supervisor } = this.#options;
    const unsettled = this.#unsettled();
    if (supervisor === null || this.#disposed || unsettled.length === 0) return;
    try {
      const members = await this.#changer.membersNow(certainMembers(supervisor));
      const urls = new Set(members.flatMap((member) => member.peerURLs));
      for (const node of unsettled) {
        await this.#settleNode(supervisor, node, urls.has(peerUrl(node)));
      }
    } catch {
      // The outcome cannot be determined without a quorum.
      this.#settleLater();
    }
  }

  async #settleNode(
    supervisor: ClusterSupervisor,
    node: NodeDefinition,
    isMember: boolean,
  ): Promise<void> {
    if (node.change === 'adding') {
      if (isMember) await this.#startLocal(supervisor, node.name);
      else await this.#removeLocal(supervisor, node.name, true);
    } else if (isMember) {
      await mark(supervisor, node.name, undefined);
    } else {
      await this.#removeLocal(supervisor, node.name, node.change === 'removingWithData');
    }
  }
}

/** Returns the client URLs of the nodes that are members whatever the outcome of an interrupted change. */
function certainMembers({ definition }: ClusterSupervisor): string[] {
  return definition.nodes
    .filter(({ change }) => change === undefined || change === 'forcing')
    .map(clientUrl);
}

function mark(
  supervisor: ClusterSupervisor,
  name: string,
  change: NodeDefinition['change'],
): Promise<void> {
  const nodes = supervisor.definition.nodes.map((node): NodeDefinition => {
    if (node.name !== name) return node;
    const { change: _, ...rest } = node;
    return change === undefined ? rest : { ...rest, change };
  });
  return supervisor.setNodes(nodes);
}

function toId(hex: string): bigint {
  return BigInt(`0x${hex}`);
}

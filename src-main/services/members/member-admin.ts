import { assert } from '#base/assert.ts';
import { idToHex } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { type Disposable, scoped } from '#base/disposable.ts';
import { Sequencer } from '#base/sequencer.ts';
import { divergenceOf, removalRisk } from '#common/members/divergence.ts';
import { type MemberAction, quorumEffect } from '#common/members/quorum.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { MemberRow, MemberTable, PromotionRisk } from '#contract/members/members.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { featuresMessage } from '#messages/features.ts';
import { storageMessage } from '#messages/storage.ts';
import { MaintenanceService, Member } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { NodeDefinition } from '#supervisor/definition.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { isMemberList } from '../overview/member-list.ts';
import { failure } from '../shared/errors.ts';
import { hexToId } from '../shared/ids.ts';
import { addDatabaseNode, removeDatabaseNode } from './database-nodes.ts';
import { LocalMembers } from './local-members.ts';
import { MemberChanger } from './member-change.ts';
import { MemberClient } from './member-client.ts';
import { memberRows } from './member-rows.ts';
import { isSame, readdress } from './member-urls.ts';
import { sendPromotion } from './promotion.ts';
import { freshEffect } from './quorum-guard.ts';
import { checkStaleRemoval } from './stale-guard.ts';

const LIST_TIMEOUT_MS = 3_000;
const MOVE_TIMEOUT_MS = 10_000;

export interface MemberAdminOptions {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  supervisor: ClusterSupervisor | null;
  clock: Clock;
  hasUser(): boolean;
}

/** Lists and changes the members of one cluster. */
export class MemberAdmin implements Disposable {
  readonly #options: MemberAdminOptions;
  readonly #changer: MemberChanger;
  /** Undefined for a remote cluster. */
  readonly #local: LocalMembers | undefined;
  #isRaftdeck: boolean | undefined;
  readonly #lifetime = new AbortController();
  /** The members at the start of the last change. */
  #found: readonly Member[] = [];
  /** etcd allows only one membership change at a time. */
  readonly #sequencer = new Sequencer();

  constructor(options: MemberAdminOptions) {
    this.#options = options;
    this.#changer = new MemberChanger(options.etcd, options.clock);
    const { supervisor } = options;
    const shared = { changer: this.#changer, sequencer: this.#sequencer };
    this.#local =
      supervisor === null ? undefined : new LocalMembers({ ...options, ...shared, supervisor });
  }

  /** Settles when no change is in progress, which is soon after `dispose`. */
  get idle(): Promise<unknown> {
    return this.#sequencer.idle;
  }

  async list(): Promise<MemberTable> {
    const { etcd, supervisor, monitor } = this.#options;
    const { members } = await etcd.memberList({ timeoutMs: LIST_TIMEOUT_MS });
    if (!monitor.isSurveyed()) await monitor.freshOverview();
    if (!isMemberList(members)) return this.#respondingMembers();
    // Another client may have promoted a learner.
    this.#local?.useVoterEndpoints(members);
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
      memberId === null ? [] : [{ ...Member.create(), ID: hexToId(memberId), name }],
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
    const { nodes } = this.#options.monitor.latest();
    const leader = nodes.find((node) => node.role === 'leader');
    return {
      members: memberRows(members, nodes, this.#options.supervisor?.definition.nodes ?? []),
      leaderId: leader?.memberId ?? null,
      token: this.#options.supervisor?.definition.token ?? null,
      unsettled: this.#local?.unsettled.map((node) => node.name) ?? [],
      waiting: this.#changer.waiting,
    };
  }

  add(input: CallParsed<'members.add'>): Promise<CallOutput<'members.add'>> {
    return this.#sequencer.take(async () => {
      const { supervisor } = this.#options;
      if (supervisor !== null && this.#isOnDatabase)
        return addDatabaseNode({ ...this.#options, supervisor });
      await this.#check('add', null, input.insist);
      if (this.#local !== undefined) return this.#local.add((url) => this.#memberAdd([url]));
      if (input.peerUrls === undefined)
        throw failure('InvalidArgument', featuresMessage('peerUrlsRequired'));
      return { id: await this.#memberAdd(input.peerUrls), name: null };
    });
  }

  promote(input: CallParsed<'members.promote'>): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      await this.#check('promote', input.id, input.insist);
      const id = hexToId(input.id);
      await this.#changer.run({
        make: (limits) => sendPromotion(this.#options, id, limits).then(() => true),
        doneBy: (members) =>
          members.some((member) => member.ID === id && !member.isLearner) || undefined,
        missing: () => this.#missing(input.id),
      });
      await this.#local?.followMembers();
      return {};
    });
  }

  update(input: CallParsed<'members.update'>): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      if (this.#options.supervisor !== null) {
        throw failure('Unsupported', featuresMessage('localPortsFixed'));
      }
      const row = await this.#check('update', input.id, input.insist || this.#hasMoved(input));
      if (row?.isLearner && (await this.#options.etcd.mayBe('learnerUpdateMakesVoter'))) {
        throw failure(
          'Unsupported',
          featuresMessage('learnerUrlFixed'),
          featuresMessage('readdLearner'),
        );
      }
      const { peerUrls } = input;
      const id = hexToId(input.id);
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
      // A stale member has no data and casts no vote, so its removal risks neither.
      const isStale =
        supervisor === null && (await checkStaleRemoval(this.#options.monitor, input));
      const row = await this.#check('remove', input.id, input.insist || isStale);
      const request = () => this.#memberRemove(hexToId(input.id));
      if (this.#local === undefined || !row?.node) await request();
      else await this.#local.remove(row.node, input.deleteData, request);
      return {};
    });
  }

  forceNewCluster({ node }: { node: string }): Promise<Record<string, never>> {
    return this.#sequencer.take(async () => {
      assert(this.#local !== undefined, 'only a local cluster has the capability');
      await this.#local.force(node);
      return {};
    });
  }

  /** Completes an interrupted `forceNewCluster` now, because a command may exit before the background attempt. */
  async resumeForced(): Promise<void> {
    await this.#local?.resumeForced();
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
    const { monitor } = this.#options;
    const isTarget = ({ memberId }: NodeView) => memberId === input.id;
    let { nodes } = await monitor.freshOverview();
    // The member may have recovered since its last probe.
    if (nodes.find(isTarget)?.isWorking === false)
      ({ nodes } = await monitor.examine({ depth: 'progress' }));
    requireCanLead(nodes.find(isTarget));
    const leader = nodes.find((node) => node.role === 'leader');
    if (leader === undefined) throw failure('NoLeader', featuresMessage('noLeader'));
    // Only the leader can transfer the leadership.
    using line = scoped(new MemberClient(this.#options.etcd, leader));
    const channel = await line.connect();
    const request = { targetID: hexToId(input.id) };
    await channel.unary(MaintenanceService.moveLeader, request, { timeoutMs: MOVE_TIMEOUT_MS });
    monitor.poke();
    return {};
  }

  /** Moves the leadership away from a node, if it leads and another voter is online. */
  async handOver(name: string): Promise<void> {
    const { nodes, leader } = await this.#options.monitor.freshOverview();
    const id = nodes.find(
      ({ role, reach, isWorking }) =>
        role === 'follower' && reach === 'answers' && isWorking !== false,
    )?.memberId;
    if (leader === name && id) await this.moveLeader({ id });
  }

  dispose(): void {
    this.#lifetime.abort();
    this.#changer.dispose();
    this.#local?.dispose();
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

  /**
   * Rejects a change that would or might lose the quorum or the right data, unless `insist` is set. Throws NotFound for
   * an unknown member.
   */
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
    const rows = () => this.#table(found).members;
    const effectOf = () => quorumEffect(rows(), action, id);
    await this.#options.monitor.freshOverview();
    const row = rows().find((member) => member.id === id) ?? null;
    if (id !== null && row === null)
      throw failure('NotFound', featuresMessage('unknownMember', { name: id }));
    if (effectOf().risk === 'lastVoter') {
      throw failure('FailedPrecondition', featuresMessage('lastVoter'));
    }
    if (insist) return row;
    const effect = await freshEffect(this.#options, effectOf, this.#lifetime.signal);
    if (action === 'remove' && row !== null) this.#checkData(row);
    const { up, voters, quorum } = effect.after;
    if (effect.risk === 'noQuorum') {
      const names = effect.failing.join(', ');
      throw failure(
        'FailedPrecondition',
        featuresMessage('wouldLoseQuorum', { up, voters, quorum }),
        names === '' ? undefined : diagnosisMessage('reason.repairFirst', { names }),
      );
    }
    if (effect.risk !== 'unverified') return row;
    throw failure(
      'FailedPrecondition',
      diagnosisMessage('reason.unverified', { names: effect.unverified.join(', ') }),
      diagnosisMessage('reason.verifyFirst'),
    );
  }

  /** Returns whether the member already listens at these URLs, so that listing them cannot disconnect it. */
  #hasMoved({ id, peerUrls }: CallParsed<'members.update'>): boolean {
    const { nodes, diagnosis } = this.#options.monitor.overview();
    const name = nodes.find(({ memberId }) => memberId === id)?.name;
    return diagnosis.findings.some((finding) => {
      const facts = factsOf(finding, 'peerUrl');
      return finding.member === name && facts?.isCertain && isSame(facts.urls, peerUrls);
    });
  }

  /** Without a sound member, the others may no longer have a majority that shows which data is right. */
  #checkData(row: MemberRow): void {
    const risk = removalRisk(divergenceOf(this.#options.monitor.overview().diagnosis), row);
    if (risk === null) return;
    const params = { name: row.name, names: risk.names.join(', ') };
    const [message, hint] =
      risk.kind === 'sound'
        ? [storageMessage('removesSound', params), storageMessage('replaceDiffering')]
        : [storageMessage('removesUndecided', params), storageMessage('decideFirst')];
    throw failure('FailedPrecondition', message, hint);
  }

  /** Returns the voting members that are certainly down, and the given learner if it is down. */
  #missing(learnerId: string | null): string[] {
    const rows = this.#table(this.#found).members;
    const isNeeded = (row: MemberRow) => !row.isLearner || row.id === learnerId;
    const isGone = (row: MemberRow) => row.name === '' || !(row.isUp || row.isUnseen);
    return rows.filter((row) => isNeeded(row) && isGone(row)).map(({ name, id }) => name || id);
  }

  get #isOnDatabase(): boolean {
    return can(this.#options.monitor.summary(), 'database');
  }
}

/** The leader accepts no writes while it waits for a transfer, so one that cannot succeed is not started. */
function requireCanLead(target: NodeView | undefined): void {
  if (target === undefined || target.role === 'leader') return;
  const { name, isLearner, isWorking } = target;
  if (!isLearner && isWorking !== false) return;
  const message = featuresMessage(isLearner ? 'learnerCannotLead' : 'stalledCannotLead', { name });
  throw failure('FailedPrecondition', message, featuresMessage('nameWorkingVoter'));
}

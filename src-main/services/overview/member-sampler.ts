import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import type { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { areOnDatabase } from './database-nodes.ts';
import { type Election, electionIn } from './election.ts';
import type { MemberAddress, MemberSource } from './member-list.ts';
import { MemberStatuses } from './member-statuses.ts';
import { canElect, type Leadership, type MemberFacts } from './overview-model.ts';
import { ServiceProbe } from './service-probe.ts';

export interface SamplerOptions {
  endpoints: () => string[];
  members: MemberSource;
  access: Access;
  clock: Clock;
  wallClockMs: () => number;
}

const NO_RESPONSE = { reach: 'silent', status: null, latencyMs: null, isSlow: false } as const;

/** Sends the monitor's requests to a cluster, and combines the responses with the state of local processes. */
export class MemberSampler implements Disposable {
  readonly connection: ConnectionType;
  readonly probe: ServiceProbe;
  readonly #options: SamplerOptions;
  /** A separate connection, so that polls do not queue behind large values. */
  readonly toCluster: EtcdConnection;
  /** Also includes the members' advertised addresses, at which another server may respond. */
  readonly toMembers: EtcdConnection;
  readonly #statuses: MemberStatuses;
  /** The names of the members that this app is defragmenting. */
  readonly #defragmenting = new Set<string>();
  /** The member list has been requested since the last reconnect, even if that failed. */
  #wasListed = false;
  #disposed = false;

  constructor(connection: ConnectionType, options: SamplerOptions) {
    this.connection = connection;
    this.#options = options;
    const { access, clock } = options;
    this.toCluster = new EtcdConnection(options.endpoints(), { access });
    this.toMembers = new EtcdConnection(options.endpoints(), { access });
    const { roundTrip } = access;
    const given = () => this.#trustedAddresses();
    this.#statuses = new MemberStatuses(this.toMembers, given, { roundTrip, clock });
    this.probe = new ServiceProbe(this.toCluster, roundTrip, options.wallClockMs);
  }

  get hasProcesses(): boolean {
    return can(this.connection, 'processes');
  }

  get isKine(): boolean {
    return this.toCluster.isKine;
  }

  get isOnDatabase(): boolean {
    if (this.isKine) return true;
    // Every diagnosis reads this many times, and a local cluster's engine shows it without building the member list.
    if (this.hasProcesses) return can(this.connection, 'database');
    return areOnDatabase(this.#options.members.current());
  }

  /** A local Raft cluster needs no read probe while its nodes report their status, which shows more, and sooner. */
  get isProbed(): boolean {
    return !this.hasProcesses || this.isOnDatabase || this.#isStatusRejected();
  }

  /** False while only the addresses that the user entered are known. */
  get hasMemberList(): boolean {
    const members = this.#options.members.current();
    return members.some(({ memberId, process }) => memberId !== null || process !== null);
  }

  /** Every request has completed or failed at least once since polling started. A paused node is not waited for. */
  get isFresh(): boolean {
    const local = this.hasProcesses ? this.#options.members.current() : [];
    const paused = local.flatMap(({ process, urls }) => (process?.paused ? urls : []));
    return (!this.isProbed || this.probe.hasCompleted) && this.#statuses.isFresh(paused);
  }

  /** The members are known, and those that respond promptly have responded. */
  get isSurveyed(): boolean {
    return this.hasProcesses || (this.#wasListed && !this.#statuses.isDiscovering());
  }

  /** See MemberStatuses.hasTimedOutEarly. */
  get hasTimedOutEarly(): boolean {
    return this.#statuses.hasTimedOutEarly();
  }

  /** Returns whether the read probe succeeds; null if that is unknown or the cluster is not probed. */
  isServed(): boolean | null {
    if (!this.isProbed) return null;
    // The exit of a local node is known before the next read fails.
    if (this.hasProcesses && !this.isOnDatabase && !canElect(this.facts())) return false;
    return this.probe.isServed(this.#options.wallClockMs());
  }

  /** Members reject Status, as newer etcd versions do without a login, and only the read probe shows a quorum. */
  get isLeaderHidden(): boolean {
    return this.#isStatusRejected() && this.isServed() === true;
  }

  /** Returns the address at which a member responds; null if it is not routable. */
  urlOf(member: string): string | null {
    const address = this.#members().find(({ name }) => name === member);
    return address === undefined ? null : this.#statuses.of(address).url || null;
  }

  strayUrls(): string[] {
    return this.#statuses.strayUrls(this.#members());
  }

  /** Returns the current state of every member, without sending a request. */
  facts(): MemberFacts[] {
    return this.#members().map((address) => {
      const { name, peerUrl, isLearner, process } = address;
      const { url, ...response } = this.#statuses.of(address);
      const facts = {
        name,
        peerUrl,
        isLearner,
        isUnstarted: address.isUnstarted === true,
        advertisedUrls: address.urls,
        process,
        clientUrl: url,
        ...response,
        memberId: response.memberId ?? address.listedId ?? null,
        isDefragmenting: this.#defragmenting.has(name),
      };
      if (process === null) return facts;
      const isDown = process.pid === null || process.paused;
      // A refused connection is not an error while the process is starting.
      const isStarting =
        process.state === 'starting' && !process.hasOtherServer && response.status === null;
      const local = { ...facts, clientUrl: process.clientUrl };
      if (isDown || isStarting) return { ...local, ...NO_RESPONSE, error: null };
      const isSilent = response.status === null && response.reach !== 'refuses';
      return isSilent ? { ...local, reach: 'silent' } : local;
    });
  }

  /** Polls all members and the read probe, and calls `onResponse` as each request completes. */
  pollAll(onResponse: (hasChanged: boolean) => void): void {
    this.#statuses.poll(this.#options.members.current(), onResponse);
    if (this.isProbed || this.#mayHideLogin()) void this.probe.run().then(() => onResponse(false));
  }

  /** Older versions of etcd report their status without a login, so only a read shows that one is required. */
  #mayHideLogin(): boolean {
    const isOld = ({ status }: MemberFacts) => /^3\.[0-6]\./.test(status?.version ?? '');
    return this.probe.isUnauthenticated || this.facts().some(isOld);
  }

  /** Reloads the member list, and resolves when every member has responded or failed since. */
  async survey(): Promise<void> {
    await this.refreshMembers();
    if (this.#disposed) return;
    this.pollAll(() => {});
    await this.#statuses.settled();
    if (!this.#disposed && !this.hasProcesses) await this.#statuses.searchAll();
  }

  /** Polls one member and returns whether its status changed. */
  pollOne(url: string): Promise<boolean> {
    return this.#statuses.pollAt(url);
  }

  /** Reloads the member list and returns whether the set of addresses changed. */
  async refreshMembers(): Promise<boolean> {
    const { members, endpoints } = this.#options;
    await members.refresh();
    if (this.#disposed) return false;
    this.#wasListed = true;
    const all = [...new Set([...endpoints(), ...members.current().flatMap(({ urls }) => urls)])];
    const hasChanged = this.toMembers.endpoints.join() !== all.join();
    // The endpoints of a local cluster change when nodes are added or removed.
    this.toCluster.setEndpoints(endpoints());
    this.toMembers.setEndpoints(all);
    return hasChanged;
  }

  /** Reads the exact times of an election from its winner; null for etcd, or without permission. */
  async readElection({ name, term }: Leadership): Promise<Election | null> {
    try {
      const { events } = await this.toMembers.inspectRaft(this.urlOf(name) ?? '', 0);
      return electionIn(events, term);
    } catch {
      return null;
    }
  }

  defragmenting(member: string): Disposable {
    this.#defragmenting.add(member);
    return { dispose: () => void this.#defragmenting.delete(member) };
  }

  /** Drops the responses of local nodes that have exited. */
  forgetExited(): void {
    for (const { process } of this.#options.members.current()) {
      if (process?.pid === null) this.#statuses.forget(process.clientUrl);
    }
  }

  /** Marks all responses as stale. Call it when polling stops. */
  markStale(): void {
    this.#statuses.age();
  }

  reconnect(): void {
    this.#wasListed = false;
    this.#statuses.clear();
    this.probe.reset();
    this.#options.members.reset();
    this.toCluster.reconnect(this.#options.endpoints());
    this.toMembers.reconnect(this.#options.endpoints());
  }

  dispose(): void {
    this.#disposed = true;
    this.toCluster.dispose();
    this.toMembers.dispose();
  }

  #isStatusRejected(): boolean {
    return this.facts().some(({ reach }) => reach === 'refuses');
  }

  /** Returns the listed members or, without a member list, those that respond. */
  #members(): MemberAddress[] {
    const members = this.#options.members.current();
    return this.hasMemberList
      ? this.#statuses.withoutDuplicates(members)
      : this.#statuses.found(members);
  }

  /** Returns the addresses that certainly belong to this cluster. */
  #trustedAddresses(): string[] {
    if (!this.hasProcesses) return this.#options.endpoints();
    const members = this.#options.members.current();
    return members.flatMap(({ process, urls }) => (process?.pid == null ? [] : urls));
  }
}

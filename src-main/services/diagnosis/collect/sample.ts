import { setMaxListeners } from 'node:events';
import { idToHex } from '#base/bytes.ts';
import { type Clock, settlesWithin } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { systemErrorCode } from '#base/errors.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { remoteMessage } from '#messages/remote.ts';
import type { Access } from '#remote/access.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { RemoteError } from '#remote/errors.ts';
import type { Denial } from '#remote/probe-permissions.ts';
import type { KeyCounter } from '../../shared/key-counter.ts';
import type { MetricsSource } from '../../shared/metrics-source.ts';
import { readText } from '../../shared/prometheus-text.ts';
import { isExpiring } from '../rules/certificates.ts';
import { isResponding } from '../rules/members.ts';
import type {
  Address,
  ClusterSnapshot,
  LeaseCount,
  MemberFlags,
  MemberObservations,
  MemberSnapshot,
  Observations,
  PeerChain,
  Replication,
} from '../rules/observations.ts';
import { type Handshake, readCertificates, readPeerCertificate } from './certificates.ts';
import { parseDebugVars } from './debug-vars.ts';
import { countLeases } from './lease-count.ts';
import { peerTlsUrlOf } from './peer-url.ts';
import { ProbeHistory } from './probe-history.ts';
import { ScrapeHistory } from './scrape-history.ts';
import { VisitHistory } from './visit-history.ts';

const HTTP_TIMEOUT_MS = 4_000;
/** For what changes rarely: certificates and flags. */
const RARE_MS = 10 * 60_000;
/** For the leases, and for certificates that are about to expire or could not be read. */
const OCCASIONAL_MS = 60_000;
/** Counting the leases gets at most this share of the time. */
const COUNT_SHARE = 0.002;
const MAX_REPLICATION_SAMPLES = 40;
/**
 * The scrapes wait this long for the probes. A follower that is rendering its metrics confirms a probe's read late, and
 * an idle leader then sends heartbeats at the full rate for many seconds.
 */
const PROBES_FIRST_MS = 50;

export interface SampleSources {
  /** Has a connection to every member's address. */
  toMembers: Pick<
    EtcdConnection,
    'status' | 'confirmQuorum' | 'memberListAt' | 'openChannel' | 'probeKey'
  >;
  toCluster: Pick<EtcdConnection, 'leases' | 'range'>;
  access: Access;
  metrics: MetricsSource;
  keys: KeyCounter;
  clock: Clock;
  wallClockMs: () => number;
}

export interface RoundPlan {
  /** The minimum time between two scrapes of an address. */
  scrapeEveryMs: number;
  metricsUrls: readonly string[];
  /** A request that is already in flight is not enough, unless it times out. */
  isFresh: boolean;
  /** Also repeats the readings that are otherwise taken only every few minutes. */
  isThorough: boolean;
  /** A full examination is running, which may open more connections. */
  isFull: boolean;
}

/** The observations of one uninterrupted period, and the requests that add to them. Collector decides when. */
export class Sample implements Disposable {
  readonly electionsAtMs: number[] = [];
  replication: Replication[] = [];
  leases: LeaseCount | null = null;
  readonly #sources: SampleSources;
  readonly #onChange: () => void;
  readonly #abort = new AbortController();
  readonly #probes: ProbeHistory;
  readonly #scrapes: ScrapeHistory;
  readonly #visits: VisitHistory;
  readonly #leaseDenial: Denial;
  /** By URL. */
  readonly #certificates = new Map<string, Handshake | null>();
  readonly #peerCertificates = new Map<string, PeerChain | null>();
  /** By member name. `startUnixMs` identifies the process, if its metrics do. */
  readonly #flags = new Map<
    string,
    { flags: MemberFlags | null; startUnixMs: number | undefined }
  >();
  /** By task. Each resolves with false if it failed. */
  readonly #inFlight = new Map<string, Promise<boolean>>();
  readonly #dueAtMs = new Map<string, number>();

  constructor(sources: SampleSources, onChange: () => void) {
    const { toMembers, clock } = sources;
    this.#sources = sources;
    this.#onChange = onChange;
    // Each request in flight listens to the signal.
    setMaxListeners(0, this.#abort.signal);
    this.#probes = new ProbeHistory(toMembers, clock);
    this.#visits = new VisitHistory(sources);
    this.#leaseDenial = sources.access.permissions.denial();
    const ownReads = (id: string) => this.#probes.readsOf(id);
    this.#scrapes = new ScrapeHistory({
      clock,
      scrape: (url) => this.#request((signal) => sources.metrics.scrape(url, signal)),
      ownReads,
    });
  }

  of(
    member: MemberSnapshot,
    metricsUrls: readonly string[],
  ): Omit<MemberObservations, 'reachSinceMs' | 'returnsAtMs'> {
    const read = tlsUrlsOf(member).flatMap(
      (url) => this.#certificates.get(url)?.certificates ?? [],
    );
    const peerUrl = peerTlsUrlOf(member);
    const ofPeers = peerUrl === undefined ? 'notRoutable' : this.#peerCertificates.get(peerUrl);
    const ofFlags = this.#flags.get(member.name);
    return {
      ...member,
      ...this.#scrapes.of(member, metricsUrls),
      probes: this.#probes.of(member),
      certificates: read.length === 0 ? null : read,
      rejectedCertificate: this.#certificates.get(member.url)?.rejected ?? null,
      peerCertificate: ofPeers === undefined ? 'unread' : ofPeers,
      flags: ofFlags === undefined ? 'unread' : ofFlags.flags,
    };
  }

  addresses(cluster: ClusterSnapshot): Address[] {
    return this.#visits.of(cluster);
  }

  metricsPorts(metricsUrls: readonly string[]): Observations['metricsPorts'] {
    return this.#scrapes.newestAt(metricsUrls);
  }

  /** Makes the next round read a member's certificates and flags again, because a restart may have changed them. */
  expireSettings(member: MemberSnapshot): void {
    this.#dueAtMs.delete(`flags ${member.name}`);
    for (const url of [...tlsUrlsOf(member), ...member.peerUrls])
      this.#dueAtMs.delete(`tls ${url}`);
  }

  /** Returns whether every request that can show a problem at first sight has finished for this member. */
  hasExamined({ url }: MemberSnapshot, metricsUrls: readonly string[]): boolean {
    const isScraped = [url, ...metricsUrls].every((one) => this.#scrapes.hasTried(one));
    const hasDates = !parseEndpoint(url).secure || this.#certificates.has(url);
    return this.#probes.hasTried(url) && isScraped && hasDates;
  }

  /** Sends the requests that are due. They are independent, so a member that hangs delays no other. */
  async round(cluster: ClusterSnapshot, plan: RoundPlan): Promise<void> {
    const { signal } = this.#abort;
    const running = cluster.members.filter(
      ({ process }) => process === null || process === 'running',
    );
    const routable = running.filter(({ url, reach }) => url !== '' && reach !== 'unseen');
    const scraped = [...new Set([...routable.map(({ url }) => url), ...plan.metricsUrls])];
    const often = (task: string, work: () => Promise<boolean>) =>
      this.#run(task, plan.isFresh, work);
    const rarely = (task: string, work: () => Promise<number>) => this.#runIfDue(task, plan, work);
    const leader = routable.find(({ name }) => name === cluster.leader);
    const isPartlySeen = cluster.members.some(
      ({ reach }) => reach === 'unseen' || (reach === 'silent' && !cluster.isLocal),
    );
    const configured = cluster.isLocal ? [] : routable.filter(isResponding);
    for (const member of configured) this.#expireIfRestarted(member);
    this.#visitAddresses(cluster, plan);
    const peerUrls = routable.flatMap((member) => this.#peerUrlToRead(member, plan) ?? []);
    const probes = Promise.all(
      routable.map((member) =>
        often(`probe ${member.url}`, () => this.#probes.probe(member, signal)),
      ),
    );
    const scrapeIfDue = (url: string) =>
      this.#scrapes.isDue(url, plan.scrapeEveryMs) &&
      often(`scrape ${url}`, () => this.#scrapes.scrape(url));
    await Promise.all([
      probes,
      settlesWithin(PROBES_FIRST_MS, probes, this.#sources.clock).then(() =>
        Promise.all(scraped.map(scrapeIfDue)),
      ),
      ...running.flatMap(tlsUrlsOf).map((url) => rarely(`tls ${url}`, () => this.#readDates(url))),
      ...peerUrls.map((url) => rarely(`tls ${url}`, () => this.#readPeerDates(url))),
      isPartlySeen && often('replication', () => this.#readReplication(cluster, leader)),
      ...configured.map((member) => rarely(`flags ${member.name}`, () => this.#readFlags(member))),
      cluster.availability === 'served' && rarely('leases', () => this.#countLeases()),
    ]);
  }

  dispose(): void {
    this.#abort.abort();
  }

  /** No round waits for a visit, because an advertised address that is not routable takes seconds to fail. */
  #visitAddresses(cluster: ClusterSnapshot, { isThorough, isFull }: RoundPlan): void {
    if (isThorough) this.#visits.expire();
    const hasTimedOut = (url: string) =>
      this.#scrapes.errorAt(url) === String(remoteMessage('timedOut'));
    for (const address of this.#visits.due(cluster, isFull, hasTimedOut)) {
      const visit = () => this.#visits.visit(address, this.#abort.signal).then(() => true);
      void this.#run(`visit ${address.url}`, false, visit);
    }
  }

  /** etcd logs a warning for each handshake on its peer port, so it takes a request or a reason. */
  #peerUrlToRead(member: MemberSnapshot, { isFull }: RoundPlan): string | undefined {
    const url = peerTlsUrlOf(member);
    const known = this.#peerCertificates.get(url ?? '');
    const isReported = known != null && isExpiring(known, this.#sources.wallClockMs());
    return isFull || isReported || member.status?.leaderId === null ? url : undefined;
  }

  async #run(task: string, isFresh: boolean, work: () => Promise<boolean>): Promise<void> {
    const earlier = this.#inFlight.get(task);
    if (earlier !== undefined && (!(await earlier) || !isFresh)) return;
    if (this.#abort.signal.aborted) return;
    const finish = (isOk: boolean): boolean => {
      this.#inFlight.delete(task);
      if (!this.#abort.signal.aborted) this.#onChange();
      return isOk;
    };
    // A failed reading leaves a gap, which the rules report.
    const current = this.#inFlight.getOrInsertComputed(task, () =>
      work().then(finish, () => finish(false)),
    );
    await current;
  }

  /** `work` resolves with the time until it is due again. */
  async #runIfDue(task: string, plan: RoundPlan, work: () => Promise<number>): Promise<void> {
    const { clock } = this.#sources;
    if (!plan.isThorough && clock.nowMs() < (this.#dueAtMs.get(task) ?? 0)) return;
    await this.#run(task, false, async () => {
      const afterMs = await work().catch(() => OCCASIONAL_MS);
      this.#dueAtMs.set(task, clock.nowMs() + afterMs);
      return true;
    });
  }

  async #readDates(url: string): Promise<number> {
    const { access, wallClockMs } = this.#sources;
    const found = await readCertificates(url, access, this.#abort.signal).catch(() => null);
    this.#certificates.set(url, found);
    // A member that was not listening yet is tried again in the next round.
    if (!found?.certificates.some(({ role }) => role === 'server'))
      return this.#probes.hasTried(url) ? 0 : OCCASIONAL_MS;
    return found.certificates.some((one) => isExpiring(one, wallClockMs()))
      ? OCCASIONAL_MS
      : RARE_MS;
  }

  async #readPeerDates(url: string): Promise<number> {
    const { access, wallClockMs } = this.#sources;
    const found = await readPeerCertificate(url, access, this.#abort.signal).catch(() => null);
    const isFirst = !this.#peerCertificates.has(url);
    this.#peerCertificates.set(url, found);
    // The first handshake competes with all other new connections, which a tunnel opens slowly.
    if (found === null && isFirst) return 0;
    return found !== null && isExpiring(found, wallClockMs()) ? OCCASIONAL_MS : RARE_MS;
  }

  async #readReplication(
    cluster: ClusterSnapshot,
    leader: MemberSnapshot | undefined,
  ): Promise<boolean> {
    const atMs = this.#sources.clock.nowMs();
    const vars =
      leader &&
      (await this.#get(leader.url, '/debug/vars')
        .then((text) => parseDebugVars(text, leader.id))
        .catch(() => null));
    const sample = vars?.replication;
    const staleIds = sample ? await this.#findStale(cluster, sample.matchIndexes) : [];
    const all = sample ? [...this.replication, { ...sample, atMs, staleIds }] : [];
    this.replication = all.slice(-MAX_REPLICATION_SAMPLES);
    return all.length > 0;
  }

  /** Reads the member list again, because Raft also lacks a member that has just been removed. */
  async #findStale(
    { members }: ClusterSnapshot,
    inRaft: Replication['matchIndexes'],
  ): Promise<string[]> {
    const missing = members.flatMap(({ id }) => (id === null || id in inRaft ? [] : id));
    if (missing.length === 0) return [];
    const { toMembers } = this.#sources;
    const limits = { timeoutMs: HTTP_TIMEOUT_MS, signal: this.#abort.signal };
    // During an upgrade, only some members list the stale ones.
    const lists = await Promise.all(
      members
        .filter(isResponding)
        .map(({ url }) => toMembers.memberListAt(url, limits).catch(() => null)),
    );
    const listed = lists.flatMap((list) => list?.members ?? []).map(({ ID }) => idToHex(ID));
    return missing.filter((id) => listed.includes(id));
  }

  /** A failure keeps the last flags, because a member that is about to exit will probably start with them again. */
  async #readFlags(member: MemberSnapshot): Promise<number> {
    const startUnixMs = this.#startOf(member);
    const vars = await this.#get(member.url, '/debug/vars')
      .then((text) => parseDebugVars(text, member.id))
      .catch(() => null);
    const flags = (vars ?? this.#flags.get(member.name))?.flags ?? null;
    this.#flags.set(member.name, { flags, startUnixMs: startUnixMs ?? this.#startOf(member) });
    return vars === null ? OCCASIONAL_MS : RARE_MS;
  }

  /** The polls can miss a quick restart. */
  #expireIfRestarted(member: MemberSnapshot): void {
    const read = this.#flags.get(member.name);
    if (read === undefined) return;
    read.startUnixMs ??= this.#startOf(member);
    if (read.startUnixMs !== this.#startOf(member)) this.expireSettings(member);
  }

  #startOf(member: MemberSnapshot): number | undefined {
    return this.#scrapes.of(member, []).starts.at(-1)?.unixMs;
  }

  async #countLeases(): Promise<number> {
    const { toCluster, keys, clock } = this.#sources;
    const startedAtMs = clock.nowMs();
    const denial = this.#leaseDenial;
    if (denial.isActive) return OCCASIONAL_MS;
    this.leases = await countLeases(toCluster, keys, this.#abort.signal).catch((error: unknown) => {
      if (error instanceof RemoteError && error.code === 'PermissionDenied') denial.note();
      return null;
    });
    return Math.min(RARE_MS, Math.max(OCCASIONAL_MS, (clock.nowMs() - startedAtMs) / COUNT_SHARE));
  }

  #get(url: string, path: string): Promise<string> {
    return this.#request((signal) => readText(url, path, this.#sources.access, signal));
  }

  async #request<T>(send: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { access, clock } = this.#sources;
    const request = new AbortController();
    const abort = () => request.abort();
    const cancel = clock.setTimer(HTTP_TIMEOUT_MS * access.timeoutFactor, abort);
    this.#abort.signal.addEventListener('abort', abort);
    try {
      return await send(request.signal);
    } catch (error) {
      if (request.signal.aborted) throw new Error(String(remoteMessage('timedOut')));
      const isNotHttp = systemErrorCode(error) === 'HPE_INVALID_CONSTANT';
      throw isNotHttp ? new Error(String(diagnosisMessage('reason.notHttp'))) : error;
    } finally {
      cancel();
      this.#abort.signal.removeEventListener('abort', abort);
    }
  }
}

/** A member whose certificate has expired has never responded, so it has only the addresses that it advertises. */
function tlsUrlsOf({ url, advertisedUrls }: MemberSnapshot): string[] {
  return (url === '' ? advertisedUrls : [url]).filter((one) => parseEndpoint(one).secure);
}

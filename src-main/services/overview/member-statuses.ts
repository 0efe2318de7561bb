/**
 * Polls Status and keeps each member's latest response. A response is attributed by the member ID in its header,
 * because one address can lead to several members behind a load balancer or a proxy.
 */
import { isDeepStrictEqual } from 'node:util';
import { idToHex } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { MemberReachability } from '#contract/overview/overview.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type RemoteError, toRemoteError } from '#remote/errors.ts';
import type { RoundTrip } from '#remote/round-trip.ts';
import { AdaptiveTimeout } from './adaptive-timeout.ts';
import type { MemberAddress } from './member-list.ts';

const TIMEOUT_MS = 1_000;
/** The first request includes connection setup, possibly while many other clusters connect too. */
const FIRST_TIMEOUT_MS = 3_000;
/** An advertised address is probably not routable if it has not responded within this time plus these round trips. */
const DISCOVERY_MS = 1_000;
/** TCP, TLS, the HTTP/2 settings, the identification and Status, and one to spare. */
const DISCOVERY_ROUND_TRIPS = 6;
/** At an address that alternates between members, each member counts as present for this long. */
const SHARED_MS = 10_000;
/** A member is searched for after this long without a response, so that even a background poll precedes SHARED_MS. */
const OVERDUE_MS = 4_000;
/** A search allows for two rotations, because other requests advance the load balancer too. */
const SEARCH_REQUESTS_PER_MEMBER = 2;
/** This many consecutive requests show whether an address alternates between members. */
const DETECTION_REQUESTS = 2;
/** The retry interval for an advertised address at which the member has never responded. */
const RETRY_MS = 10_000;

/** A member without a name is shown as this many digits of its ID. */
const NAME_DIGITS = 8;

interface StatusSample {
  status: StatusResponse;
  latencyMs: number;
  atMs: number;
}

interface AddressState {
  /** The request in flight; null if there is none. */
  inFlight: Promise<unknown> | null;
  /** The running search for overdue members; null if there is none. It does not delay the polls. */
  search: Promise<void> | null;
  timeout: AdaptiveTimeout;
  /** The generation in which the last request was sent. */
  age: number;
  requestedAtMs: number;
  /** Keyed by member ID. */
  samples: Map<string, StatusSample>;
  /** The member that sent the last response. */
  lastId: string | null;
  failure: RemoteError | null;
  /** The factor of the round trip when the last request failed. */
  failedAtFactor: number;
}

export interface MemberStatus {
  /** Hex; null until the member has been identified. */
  memberId: string | null;
  reach: MemberReachability;
  /** The address at which the member responds or is expected to; empty if there is none. */
  url: string;
  /** The last response; null if the last request failed. */
  status: StatusResponse | null;
  latencyMs: number | null;
  error: string | null;
  /** The last request timed out, so the member may only be slow. */
  isSlow: boolean;
  /** The member has responded at least once, so a failure now is worth an event. */
  hasResponded: boolean;
  /** When the last response arrived, on the monotonic clock; null if the last request failed. */
  respondedAtMs: number | null;
}

/** The status of a member that has never responded. */
const UNSEEN: MemberStatus = {
  memberId: null,
  reach: 'unseen',
  url: '',
  status: null,
  latencyMs: null,
  error: null,
  isSlow: false,
  hasResponded: false,
  respondedAtMs: null,
};

export class MemberStatuses {
  readonly #etcd: Pick<EtcdConnection, 'status'>;
  /** Addresses that are known to lead to the cluster. */
  readonly #given: () => readonly string[];
  readonly #roundTrip: RoundTrip;
  readonly #clock: Clock;
  readonly #addresses = new Map<string, AddressState>();
  /** Incremented whenever the cached responses become stale. */
  #age = 0;
  #members: readonly MemberAddress[] = [];
  /** A quorum has responded at its advertised addresses, so every member is expected to respond at its own. */
  #isRoutable = false;

  constructor(
    etcd: Pick<EtcdConnection, 'status'>,
    given: () => readonly string[],
    { roundTrip, clock }: { roundTrip: RoundTrip; clock: Clock },
  ) {
    this.#etcd = etcd;
    this.#roundTrip = roundTrip;
    this.#clock = clock;
    this.#given = given;
  }

  clear(): void {
    this.#addresses.clear();
    this.#isRoutable = false;
  }

  /** Drops the responses of a process that has exited, but remembers which member uses the address. */
  forget(url: string): void {
    this.#addresses.get(url)?.samples.clear();
  }

  /** Marks all responses as stale. Call it when polling stops. */
  age(): void {
    this.#age += 1;
  }

  /** Returns whether every known address, except those in `skipped`, has responded or failed since polling started. */
  isFresh(skipped: readonly string[] = []): boolean {
    return this.#given().every(
      (url) => skipped.includes(url) || this.#addresses.get(url)?.age === this.#age,
    );
  }

  /** Returns whether the first request to some address has just been sent. */
  isDiscovering(): boolean {
    const withinMs = DISCOVERY_MS + DISCOVERY_ROUND_TRIPS * (this.#roundTrip.ms ?? 0);
    return [...this.#addresses.values()].some(
      ({ age, requestedAtMs }) => age < 0 && this.#clock.nowMs() - requestedAtMs < withinMs,
    );
  }

  /** Returns whether the first requests timed out before a handshake showed that the cluster is far away. */
  hasTimedOutEarly(): boolean {
    const entries = [...this.#addresses.values()];
    const isEarly = ({ failure, failedAtFactor }: AddressState) =>
      failure?.code === 'Timeout' && this.#roundTrip.factor > 2 * failedAtFactor;
    return entries.every(({ lastId }) => lastId === null) && entries.some(isEarly);
  }

  /** Resolves when the requests that are now in flight have completed or failed. */
  async settled(): Promise<void> {
    await Promise.all([...this.#addresses.values()].map(({ inFlight }) => inFlight));
  }

  /** Searches the given addresses for missed members, because the first polls may all have reached the same member. */
  async searchAll(): Promise<void> {
    const searches = this.#given().map(async (url) => {
      const entry = this.#addresses.get(url);
      if (entry?.failure === null) await this.#search(url, entry, DETECTION_REQUESTS);
    });
    await Promise.all(searches);
  }

  /**
   * Polls every address at which a member may respond. The requests are independent, so one that hangs delays no other.
   */
  poll(members: readonly MemberAddress[], onResponse: (hasChanged: boolean) => void): void {
    this.#members = members;
    const given = this.#given();
    const advertised = members
      .filter(({ memberId }) => !given.some((url) => this.#respondsAt(url, memberId)))
      .flatMap(({ memberId, urls }) => urls.filter((url) => this.#shouldPoll(url, memberId)));
    for (const url of new Set([...given, ...advertised])) void this.pollAt(url).then(onResponse);
  }

  of({ memberId, process, urls }: MemberAddress): MemberStatus {
    if (process !== null || memberId === null) return this.#statusAt(urls[0] ?? '', memberId);
    const given = this.#given();
    const candidates = [...new Set([...given, ...urls])];
    const url =
      candidates.find((entry) => this.#respondsAt(entry, memberId)) ??
      candidates.find((entry) => this.#addresses.get(entry)?.lastId === memberId) ??
      // If the user entered this member's own address, the member is expected to respond there.
      given.find((entry) => urls.includes(entry) && this.#addresses.get(entry)?.lastId === null) ??
      urls.find((entry) => this.#isRoutable && this.#hasOnlyFailed(entry));
    return url === undefined ? { ...UNSEEN, memberId } : this.#statusAt(url, memberId);
  }

  /** Returns the given addresses that do not respond, and that none of the members uses or advertises. */
  strayUrls(members: readonly MemberAddress[]): string[] {
    const known = new Set(members.flatMap((member) => [this.of(member).url, ...member.urls]));
    return this.#given().filter(
      (url) => !known.has(url) && this.#statusAt(url, null).reach === 'silent',
    );
  }

  /**
   * Derives the members of a cluster that provides no member list, as behind a gRPC proxy: the members that responded
   * at these addresses, and the addresses that did not respond.
   */
  found(addresses: readonly MemberAddress[]): MemberAddress[] {
    const found = new Map<string, MemberAddress>();
    for (const address of addresses) {
      const ids = this.#respondersAt(address.urls[0] ?? '').sort();
      if (ids.length === 0) found.set(address.name, address);
      for (const memberId of ids) {
        const name = ids.length === 1 ? address.name : memberId.slice(0, NAME_DIGITS);
        if (!found.has(memberId)) found.set(memberId, { ...address, memberId, name });
      }
    }
    return [...found.values()];
  }

  /**
   * Removes bare addresses that lead to a listed member, such as a load balancer. The remaining bare addresses stand
   * for nodes that are missing or that the others do not know yet.
   */
  withoutDuplicates(members: readonly MemberAddress[]): MemberAddress[] {
    const listed = new Set(members.map(({ memberId }) => memberId));
    return members.filter(({ memberId, process, urls }) => {
      if (memberId !== null || process !== null) return true;
      const last = this.#statusAt(urls[0] ?? '', null);
      return last.memberId === null ? last.reach === 'silent' : !listed.has(last.memberId);
    });
  }

  #hasOnlyFailed(url: string): boolean {
    const entry = this.#addresses.get(url);
    return entry?.lastId === null && entry.failure !== null;
  }

  #hasRoutableQuorum(): boolean {
    const voters = this.#members.filter(
      ({ isLearner, memberId }) => !isLearner && memberId !== null,
    );
    const routable = voters.filter(({ urls, memberId }) =>
      urls.some((url) => this.#respondsAt(url, memberId)),
    );
    // A single address proves nothing, because it may be a forwarded port with the same number.
    return routable.length > Math.max(1, voters.length / 2);
  }

  #respondersAt(url: string): string[] {
    const entry = this.#addresses.get(url);
    if (entry === undefined || entry.failure !== null) return [];
    return [...entry.samples.keys()].filter((id) => this.#respondsAt(url, id));
  }

  #respondsAt(url: string, memberId: string | null): boolean {
    const entry = this.#addresses.get(url);
    const sample = memberId === null ? undefined : entry?.samples.get(memberId);
    if (entry === undefined || sample === undefined || entry.failure !== null) return false;
    return entry.lastId === memberId || this.#clock.nowMs() - sample.atMs < SHARED_MS;
  }

  #shouldPoll(url: string, memberId: string | null): boolean {
    const entry = this.#addresses.get(url);
    if (entry === undefined || entry.lastId === memberId) return true;
    if (this.#isRoutable && entry.lastId === null) return true;
    return this.#clock.nowMs() - entry.requestedAtMs >= RETRY_MS;
  }

  #statusAt(url: string, wanted: string | null): MemberStatus {
    const entry = this.#addresses.get(url);
    if (entry === undefined) return { ...UNSEEN, memberId: wanted, url };
    const { failure, lastId, samples } = entry;
    const memberId = wanted ?? lastId;
    if (failure === null) {
      const last = memberId === null ? undefined : samples.get(memberId);
      if (last === undefined) return { ...UNSEEN, memberId, url };
      const { status, latencyMs, atMs } = last;
      const success = { error: null, isSlow: false, hasResponded: true, respondedAtMs: atMs };
      return { memberId, reach: 'answers', url, status, latencyMs, ...success };
    }
    // A rejection proves that the server is running. Only a failed login is an error that the user must fix.
    const isRefusal = failure.code === 'PermissionDenied' || failure.code === 'Unauthenticated';
    const error = failure.code === 'PermissionDenied' ? null : failure.message;
    // A request is cancelled when its connection is replaced for being silent.
    const isSlow = failure.code === 'Timeout' || failure.code === 'Cancelled';
    const reach = isRefusal ? 'refuses' : 'silent';
    const hasResponded = lastId !== null;
    const silent = { status: null, latencyMs: null, respondedAtMs: null };
    return { memberId, reach, url, ...silent, error, isSlow, hasResponded: hasResponded };
  }

  /**
   * Polls one address and returns whether its response changed. A request that is still in flight counts as a change.
   */
  async pollAt(url: string): Promise<boolean> {
    const entry = this.#addresses.getOrInsertComputed(url, newAddressState);
    if (entry.inFlight !== null) return true;
    const before = lastOf(entry);
    entry.inFlight = this.#request(url, entry).finally(() => {
      entry.inFlight = null;
    });
    await entry.inFlight;
    return !isDeepStrictEqual(lastOf(entry), before);
  }

  async #request(url: string, entry: AddressState): Promise<void> {
    const age = this.#age;
    entry.requestedAtMs = this.#clock.nowMs();
    try {
      const timeoutMs = entry.lastId === null ? FIRST_TIMEOUT_MS : entry.timeout.ms;
      const status = await this.#etcd.status(url, { timeoutMs });
      const atMs = this.#clock.nowMs();
      // The connection scales the timeout by the distance, which must not count twice.
      const nearbyMs = (atMs - entry.requestedAtMs) / this.#roundTrip.factor;
      if (entry.lastId !== null) entry.timeout.observe(nearbyMs);
      record(entry, { status, latencyMs: atMs - entry.requestedAtMs, atMs });
      entry.failure = null;
      this.#isRoutable ||= this.#hasRoutableQuorum();
      entry.search ??= this.#search(url, entry).finally(() => {
        entry.search = null;
      });
    } catch (error) {
      entry.failure = toRemoteError(error, { endpoint: url, method: 'Status' });
      entry.failedAtFactor = this.#roundTrip.factor;
      if (entry.failure.code === 'Timeout') entry.timeout.observe(TIMEOUT_MS);
    }
    entry.age = age;
  }

  /** Repeats Status at an address that alternates between members, to reach those that the polls have missed. */
  async #search(url: string, entry: AddressState, detectionRequests = 0): Promise<void> {
    const isOverdue = (member: MemberAddress) => {
      const { reach, respondedAtMs } = this.of(member);
      if (respondedAtMs === null) return reach === 'unseen';
      return this.#clock.nowMs() - respondedAtMs >= OVERDUE_MS;
    };
    const limit = SEARCH_REQUESTS_PER_MEMBER * this.#members.length;
    for (let sent = 0; sent < limit && this.#members.some(isOverdue); sent++) {
      if (sent >= detectionRequests && this.#respondersAt(url).length < 2) return;
      const sentAtMs = this.#clock.nowMs();
      // The overdue member may hang, so only the polls decide whether the address has failed.
      const status = await this.#etcd
        .status(url, { timeoutMs: entry.timeout.ms })
        .catch(() => null);
      if (status === null || entry.failure !== null) return;
      const atMs = this.#clock.nowMs();
      record(entry, { status, latencyMs: atMs - sentAtMs, atMs });
    }
  }
}

function record(entry: AddressState, sample: StatusSample): void {
  entry.lastId = idToHex(sample.status.header?.memberId ?? 0n);
  dropOutdated(entry, sample.status);
  entry.samples.set(entry.lastId, sample);
}

/** Behind a load balancer, what other members reported before an outage or an election would hide the new leader. */
function dropOutdated({ samples, failure }: AddressState, newest: StatusResponse): void {
  for (const [id, { status }] of samples) {
    const isSameCluster = status.header?.clusterId === newest.header?.clusterId;
    if (failure !== null || (isSameCluster && status.raftTerm < newest.raftTerm))
      samples.delete(id);
  }
}

function lastOf({
  failure,
  samples,
  lastId,
}: AddressState): RemoteError | StatusResponse | undefined {
  return failure ?? samples.get(lastId ?? '')?.status;
}

function newAddressState(): AddressState {
  return {
    inFlight: null,
    search: null,
    timeout: new AdaptiveTimeout(TIMEOUT_MS, FIRST_TIMEOUT_MS),
    age: -1,
    requestedAtMs: Number.NEGATIVE_INFINITY,
    samples: new Map(),
    lastId: null,
    failure: null,
    failedAtFactor: 1,
  };
}

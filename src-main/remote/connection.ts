import { OWN_HEALTH_SERVICE } from '#base/etcd-release.ts';
import { crosses } from '#base/threshold.ts';
import { remoteMessage } from '#messages/remote.ts';
import {
  AlarmRequest,
  type AlarmResponse,
  ClusterService,
  CompactionRequest,
  type CompactionResponse,
  DefragmentRequest,
  DeleteRangeRequest,
  type DeleteRangeResponse,
  type HashKVResponse,
  KVService,
  LeaseGrantRequest,
  type LeaseGrantResponse,
  LeaseLeasesRequest,
  type LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseService,
  LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
  MaintenanceService,
  type MemberAddRequest,
  type MemberAddResponse,
  MemberListRequest,
  type MemberListResponse,
  PutRequest,
  type PutResponse,
  RangeRequest,
  type RangeResponse,
  type ResponseHeader,
  StatusRequest,
  type StatusResponse,
  TxnRequest,
  TxnResponse,
} from '#proto/etcd/rpc.ts';
import { HealthService } from '#proto/grpc/health.ts';
import {
  FaultGetRequest,
  FaultLabService,
  type FaultSet,
  InspectService,
  type RaftResponse,
  type StepRequest,
  type StepResponse,
} from '#proto/raftdeck/inspect.ts';
import {
  type ClientsResponse,
  RecorderService,
  type RequestsRequest,
  type RequestsResponse,
} from '#proto/raftdeck/recorder.ts';
import { DeniedStatuses } from './denied-statuses.ts';
import { parseEndpoint } from './endpoint.ts';
import {
  isAbandoned,
  isFutureRevision,
  type Maintenance,
  RemoteError,
  stillRunning,
} from './errors.ts';
import type { EtcdFact } from './etcd-facts.ts';
import { type CallOptions, FailOver, type Route } from './fail-over.ts';
import { LeaseQueries, MAX_FORWARDED } from './lease-queries.ts';
import { MemberVersions } from './member-versions.ts';
import { RANGE } from './range-response.ts';
import { streamRange } from './range-stream.ts';
import { isReadOnly, namesKeys, readTxn } from './read-txn.ts';
import { ATTEMPT_TIMEOUT_MS, FAIL_OVER_MS } from './retry-policy.ts';

/** A physical compaction waits for the disk, and a defragmentation rewrites the entire database file. */
const MAINTENANCE_TIMEOUT_MS = 120_000;

const AGREED_MEMBERS = MemberListRequest.create({ linearizable: true });
const LOCAL_MEMBERS = MemberListRequest.create({ linearizable: false });

/** `isDenied` means that no key could be read. */
interface QuorumRead {
  header: ResponseHeader | undefined;
  isDenied: boolean;
}

type PinnedMember = 'range' | 'rangeStream' | 'txn' | 'leaseTimeToLive' | 'mayBe' | 'roundTripMs';

/** A client for one cluster. It offers etcd's calls and the additional calls of Raftdeck's nodes. */
export class EtcdConnection extends FailOver {
  readonly #versions = new MemberVersions(this, this.clock);
  readonly #leaseQueries = new LeaseQueries(this, this.leaders);
  readonly #deniedStatuses = new DeniedStatuses(() => this.permissions.denial());

  /** Returns whether any member may have this version-specific behaviour. Returns true if no version is known. */
  async mayBe(fact: EtcdFact, endpoints: readonly string[] = this.endpoints): Promise<boolean> {
    this.assertOpen();
    return this.#versions.mayBe(fact, endpoints);
  }

  /** Returns key calls for an operation with several steps; they fail once the cluster no longer has this ID. */
  pinnedTo(clusterId: bigint): Pick<EtcdConnection, PinnedMember> {
    const roundTripMs = () => this.roundTripMs;
    return {
      get roundTripMs() {
        return roundTripMs();
      },
      rangeStream: (request, options) => this.rangeStream(request, { ...options, clusterId }),
      range: (request, options) => this.range(request, { ...options, clusterId }),
      txn: (request, options) => this.txn(request, { ...options, clusterId }),
      leaseTimeToLive: (id, keys, options) =>
        this.leaseTimeToLive(id, keys, { ...options, clusterId }),
      mayBe: (fact) => this.mayBe(fact),
    };
  }

  async range(request: Partial<RangeRequest>, options: CallOptions = {}): Promise<RangeResponse> {
    const full = { ...RangeRequest.create(), ...request };
    return this.#range(full, options, this.route(options));
  }

  /**
   * Yields a range in parts, from one member and without failover. Continue with `range` after any failure. Throws
   * Unsupported before etcd 3.7, and for a proxy or kine.
   */
  rangeStream(
    request: Partial<RangeRequest>,
    options: CallOptions = {},
  ): AsyncGenerator<RangeResponse, undefined> {
    const { channels, deadline } = this.route(options);
    const channel = channels.find(({ isReady }) => isReady) ?? channels[0];
    if (channel === undefined || this.isKine) {
      const rule = { code: 'Unsupported', outcome: 'unsent', elsewhere: false } as const;
      const where = { endpoint: channel?.endpoint.address ?? '', method: 'RangeStream' };
      throw new RemoteError({ ...rule, ...where }, remoteMessage('unsupported', where));
    }
    const failOverMs = channels.length > 1 ? this.allowingForDistance(ATTEMPT_TIMEOUT_MS) : null;
    const timeoutMs = Math.min(deadline.totalMs, failOverMs ?? deadline.totalMs);
    return streamRange(
      channel,
      { ...RangeRequest.create(), ...request },
      { ...options, timeoutMs },
    );
  }

  put(request: Partial<PutRequest>, options?: CallOptions): Promise<PutResponse> {
    return this.write(KVService.put, { ...PutRequest.create(), ...request }, options);
  }

  deleteRange(
    request: Partial<DeleteRangeRequest>,
    options?: CallOptions,
  ): Promise<DeleteRangeResponse> {
    const full = { ...DeleteRangeRequest.create(), ...request };
    return this.write(KVService.deleteRange, full, options);
  }

  /** Runs a transaction. A read-only transaction is emulated with ranges, which are safe to cancel and to retry. */
  async txn(request: Partial<TxnRequest>, options: CallOptions = {}): Promise<TxnResponse> {
    const full = { ...TxnRequest.create(), ...request };
    if (!isReadOnly(full)) return this.write(KVService.txn, full, options);
    if (!namesKeys(full)) {
      // Querying lease 0 needs no permission and returns the revision.
      const { header } = await this.leaseTimeToLive(0n, false, options);
      return { ...TxnResponse.create(), header, succeeded: true };
    }
    const route = this.route(options);
    return readTxn(full, (range) => this.#range(range, options, route));
  }

  compact(request: CompactionRequest, options?: CallOptions): Promise<CompactionResponse> {
    const full = { ...CompactionRequest.create(), ...request };
    const limits = { timeoutMs: MAINTENANCE_TIMEOUT_MS, ...options };
    const call = this.write(KVService.compact, full, limits);
    // After this long the compaction has been committed, or etcd would have reported a timeout.
    const isCommitted = full.physical && limits.timeoutMs >= MAINTENANCE_TIMEOUT_MS;
    return isCommitted ? maintenance(call, 'compactionOngoing') : call;
  }

  leaseGrant(request: LeaseGrantRequest, options?: CallOptions): Promise<LeaseGrantResponse> {
    const full = { ...LeaseGrantRequest.create(), ...request };
    return this.write(LeaseService.leaseGrant, full, options);
  }

  async leaseRevoke(id: bigint, options?: CallOptions): Promise<void> {
    await this.write(LeaseService.leaseRevoke, { ...LeaseRevokeRequest.create(), ID: id }, options);
  }

  leaseTimeToLive(
    id: bigint,
    keys: boolean,
    options: CallOptions = {},
  ): Promise<LeaseTimeToLiveResponse> {
    const full = { ...LeaseTimeToLiveRequest.create(), ID: id, keys };
    return this.#leaseQueries.send((leader) =>
      this.read(LeaseService.leaseTimeToLive, full, options, {
        route: this.route(options, leader),
      }),
    );
  }

  /**
   * Reads many leases with their keys, from one member. Only the leader gets the full concurrency.
   * Use `leaseTimeToLive` for each response that is missing.
   */
  async leaseBurst(
    ids: readonly bigint[],
    concurrency: number,
    signal: AbortSignal,
  ): Promise<(LeaseTimeToLiveResponse | undefined)[]> {
    if (!crosses('leases: burst of queries', ids.length > MAX_FORWARDED)) return [];
    const timeoutMs = this.allowingForDistance(FAIL_OVER_MS);
    const leader = await this.#leaseQueries.findLeader(timeoutMs);
    const channel = this.route({}, leader).channels.find(({ isReady }) => isReady);
    if (channel === undefined) return [];
    return channel.burst({
      method: LeaseService.leaseTimeToLive,
      requests: ids.map((ID) => ({ ID, keys: true })),
      concurrency: channel.endpoint.url === leader ? concurrency : MAX_FORWARDED,
      timeoutMs,
      signal,
    });
  }

  leases(options?: CallOptions): Promise<LeaseLeasesResponse> {
    return this.read(LeaseService.leaseLeases, LeaseLeasesRequest.create(), options);
  }

  memberList(options?: CallOptions): Promise<MemberListResponse> {
    return this.read(ClusterService.memberList, LOCAL_MEMBERS, {
      ...options,
      requireLeader: false,
    });
  }

  /**
   * Returns an up-to-date member list. A linearizable read on the same endpoint comes first, because etcd before 3.5
   * serves MemberList from its local state.
   */
  async memberListAt(endpoint: string, options: CallOptions = {}): Promise<MemberListResponse> {
    await this.rangeAt(endpoint, { key: this.probeKey, limit: 1, countOnly: true }, options);
    return this.at(endpoint, ClusterService.memberList, AGREED_MEMBERS, options);
  }

  /**
   * Sends a linearizable read to any member, or to the one at `endpoint`. It reads a key or, if the user can read none,
   * the member list. etcd checks permissions only after it has confirmed the read index, so a denial proves a quorum too.
   * The member list of etcd 3.4 only shows that the member has a leader, so it is read there only with `avoidsDenial`.
   */
  async confirmQuorum(
    { avoidsDenial, ...options }: CallOptions & { avoidsDenial?: boolean },
    endpoint?: string,
  ): Promise<QuorumRead> {
    const hasNoKey = this.permissions.probeKey === null;
    const mayBeLocal = hasNoKey && (await this.mayBe('memberListIsLocal'));
    if (hasNoKey && (avoidsDenial || !mayBeLocal)) {
      const { memberList } = ClusterService;
      const { header } = await (endpoint === undefined
        ? this.read(memberList, AGREED_MEMBERS, options)
        : this.at(endpoint, memberList, AGREED_MEMBERS, options));
      return { header: mayBeLocal ? undefined : header, isDenied: true };
    }
    const request = { key: this.probeKey, countOnly: true };
    try {
      const { header } = await (endpoint === undefined
        ? this.range(request, options)
        : this.rangeAt(endpoint, request, options));
      return { header, isDenied: false };
    } catch (error) {
      if (!(error instanceof RemoteError) || error.code !== 'PermissionDenied') throw error;
      // The response may be for a key that has been replaced meanwhile.
      if (request.key.equals(this.probeKey)) this.permissions.noteProbeDenied();
      return { header: undefined, isDenied: true };
    }
  }

  memberAdd(request: MemberAddRequest, options?: CallOptions): Promise<MemberAddResponse> {
    return this.write(ClusterService.memberAdd, request, options);
  }

  async memberRemove(ID: bigint, options?: CallOptions): Promise<void> {
    await this.write(ClusterService.memberRemove, { ID }, options);
  }

  async memberUpdate(ID: bigint, peerURLs: string[], options?: CallOptions): Promise<void> {
    await this.write(ClusterService.memberUpdate, { ID, peerURLs }, options);
  }

  async memberPromote(ID: bigint, options?: CallOptions): Promise<void> {
    await this.write(ClusterService.memberPromote, { ID }, options);
  }

  /** Transfers leadership. `endpoint` must be the current leader. */
  async moveLeader(endpoint: string, targetID: bigint, options: CallOptions = {}): Promise<void> {
    await this.at(endpoint, MaintenanceService.moveLeader, { targetID }, options);
  }

  /** Lists the active alarms. */
  alarms(options?: CallOptions): Promise<AlarmResponse> {
    return this.read(MaintenanceService.alarm, AlarmRequest.create(), options);
  }

  alarm(request: Partial<AlarmRequest>, options?: CallOptions): Promise<AlarmResponse> {
    const full = { ...AlarmRequest.create(), ...request };
    return this.write(MaintenanceService.alarm, full, options);
  }

  /** Returns the status of one member. */
  async status(endpoint: string, options: CallOptions = {}): Promise<StatusResponse> {
    const status = await this.#deniedStatuses.send(
      endpoint,
      () => this.at(endpoint, MaintenanceService.status, StatusRequest.create(), options),
      () => this.at(endpoint, ClusterService.memberList, LOCAL_MEMBERS, options),
    );
    this.leaders.note(parseEndpoint(endpoint).url, status);
    return status;
  }

  /**
   * Defragments one member. The member serves no requests meanwhile, and continues even if the caller stops waiting.
   */
  async defragment(endpoint: string, options: CallOptions = {}): Promise<void> {
    const limits = { timeoutMs: MAINTENANCE_TIMEOUT_MS, ...options };
    const { defragment } = MaintenanceService;
    const call = this.at(endpoint, defragment, DefragmentRequest.create(), limits);
    await maintenance(call, 'defragmentationOngoing');
  }

  /** Reads from one member, even if it has no leader. */
  rangeAt(
    endpoint: string,
    request: Partial<RangeRequest>,
    options: CallOptions = {},
  ): Promise<RangeResponse> {
    return this.at(endpoint, RANGE, { ...RangeRequest.create(), ...request }, options);
  }

  /** Writes through one member, without failover. */
  putAt(
    endpoint: string,
    request: Partial<PutRequest>,
    options: CallOptions = {},
  ): Promise<PutResponse> {
    return this.at(endpoint, KVService.put, { ...PutRequest.create(), ...request }, options);
  }

  /** Returns one member's hash of the history up to `revision`, or of all history if `revision` is 0. */
  hashKv(endpoint: string, revision: number, options: CallOptions = {}): Promise<HashKVResponse> {
    const limits = { timeoutMs: MAINTENANCE_TIMEOUT_MS, ...options };
    return this.at(endpoint, MaintenanceService.hashKv, { revision }, limits);
  }

  /** Returns one member's Raft state. Throws Unsupported unless the member is a Raftdeck node. */
  inspectRaft(
    endpoint: string,
    afterEvent: number,
    { newestEntries = 0, ...options }: CallOptions & { newestEntries?: number } = {},
  ): Promise<RaftResponse> {
    return this.at(endpoint, InspectService.raft, { afterEvent, newestEntries }, options);
  }

  /** Reads one node's recorded requests. Throws Unsupported for etcd. */
  recordedRequests(
    endpoint: string,
    request: RequestsRequest,
    options: CallOptions = {},
  ): Promise<RequestsResponse> {
    return this.at(endpoint, RecorderService.requests, request, options);
  }

  /** Lists one node's clients or, with a key, the watches on that key. Throws like `recordedRequests`. */
  clients(endpoint: string, key: Buffer, options: CallOptions = {}): Promise<ClientsResponse> {
    return this.at(endpoint, RecorderService.clients, { key }, options);
  }

  /** Resolves if the server is one of Raftdeck's: a member, a node on a database or an opened snapshot. Needs no permission. */
  async checkOwnServer(endpoint: string, options: CallOptions = {}): Promise<void> {
    await this.at(endpoint, HealthService.check, { service: OWN_HEALTH_SERVICE }, options);
  }

  /** Returns the faults that are injected into a member. Throws Unsupported if the member has no fault injection. */
  faults(endpoint: string, options: CallOptions = {}): Promise<FaultSet> {
    return this.at(endpoint, FaultLabService.get, FaultGetRequest.create(), options);
  }

  failureStep(endpoint: string, step: StepRequest, options: CallOptions): Promise<StepResponse> {
    return this.at(endpoint, FaultLabService.step, step, options);
  }

  setFaults(endpoint: string, faults: FaultSet, options: CallOptions = {}): Promise<FaultSet> {
    return this.at(endpoint, FaultLabService.set, faults, options);
  }

  /**
   * A lagging member may lack the revision of a serializable read. The read then tries other members, and finally
   * becomes linearizable.
   */
  async #range(request: RangeRequest, options: CallOptions, route: Route): Promise<RangeResponse> {
    const again = (error: RemoteError) =>
      error.elsewhere || (request.serializable && isFutureRevision(error));
    try {
      return await this.read(RANGE, request, options, { route, again });
    } catch (error) {
      if (!request.serializable || !isFutureRevision(error)) throw error;
      const agreed = { ...request, serializable: false };
      const limits = { ...options, requireLeader: true };
      return this.read(KVService.range, agreed, limits, { route }).catch((later: unknown) => {
        throw later instanceof RemoteError && later.elsewhere ? error : later;
      });
    }
  }
}

/** Reports a timeout as "still running", because etcd continues maintenance after its client gives up. */
async function maintenance<T>(call: Promise<T>, what: Maintenance): Promise<T> {
  try {
    return await call;
  } catch (error) {
    throw error instanceof RemoteError && isAbandoned(error) ? stillRunning(error, what) : error;
  }
}

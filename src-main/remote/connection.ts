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
  StatusRequest,
  type StatusResponse,
  TxnRequest,
  TxnResponse,
} from '../proto/etcd/rpc.ts';
import {
  FaultGetRequest,
  FaultLabService,
  type FaultSet,
  InspectService,
  type RaftResponse,
} from '../proto/raftdeck/inspect.ts';
import { isFutureRevision, isGivenUp, RemoteError, stillGoingOn } from './errors.ts';
import type { EtcdFact } from './etcd-facts.ts';
import { type CallOptions, FailOver, type Route } from './fail-over.ts';
import { MemberVersions } from './member-versions.ts';
import { RANGE } from './range-response.ts';
import { isReadOnly, namesKeys, readTxn } from './read-txn.ts';

/** Compaction waits for the disk with `physical`, and a defragmentation rewrites the whole file. */
const MAINTENANCE_TIMEOUT_MS = 120_000;

/** A cluster, through any of its endpoints: etcd's calls, and those that our own nodes have besides. */
export class EtcdConnection extends FailOver {
  readonly #versions = new MemberVersions(this);

  /** Whether a member that a call may reach behaves so; true where nobody tells a version. */
  async mayBe(fact: EtcdFact): Promise<boolean> {
    this.assertOpen();
    return this.#versions.mayBe(fact, this.endpoints);
  }

  /** Returns key calls for an operation with several steps; they fail once the cluster no longer has this ID. */
  pinnedTo(clusterId: bigint): Pick<EtcdConnection, 'range' | 'txn' | 'leaseTimeToLive' | 'mayBe'> {
    return {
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

  /** One that only reads is made of ranges, which can be cancelled and asked of anybody. */
  async txn(request: Partial<TxnRequest>, options: CallOptions = {}): Promise<TxnResponse> {
    const full = { ...TxnRequest.create(), ...request };
    if (!isReadOnly(full)) return this.write(KVService.txn, full, options);
    if (!namesKeys(full)) {
      // Anybody may ask for a lease that cannot be, and hears the revision.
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
    // After so long the cluster has agreed on it, or etcd would have said that it did not.
    const isTaken = full.physical && limits.timeoutMs >= MAINTENANCE_TIMEOUT_MS;
    return isTaken ? upkeep(call, 'the compaction') : call;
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
    options?: CallOptions,
  ): Promise<LeaseTimeToLiveResponse> {
    const full = { ...LeaseTimeToLiveRequest.create(), ID: id, keys };
    return this.read(LeaseService.leaseTimeToLive, full, options);
  }

  leases(options?: CallOptions): Promise<LeaseLeasesResponse> {
    return this.read(LeaseService.leaseLeases, LeaseLeasesRequest.create(), options);
  }

  memberList(options?: CallOptions): Promise<MemberListResponse> {
    const request = { ...MemberListRequest.create(), linearizable: false };
    return this.read(ClusterService.memberList, request, { ...options, requireLeader: false });
  }

  /**
   * As the cluster has it after all that was committed before the call: a linearizable read of the
   * same endpoint comes first, since etcd before 3.5 answers MemberList from its own state.
   */
  async memberListAt(endpoint: string, options: CallOptions = {}): Promise<MemberListResponse> {
    const key = Buffer.from([0]);
    await this.rangeAt(endpoint, { key, limit: 1, countOnly: true }, options);
    const request = { ...MemberListRequest.create(), linearizable: true };
    return this.at(endpoint, ClusterService.memberList, request, options);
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

  /** Of the leader's endpoint and no other: nobody else can give the leadership away. */
  async moveLeader(endpoint: string, targetID: bigint, options: CallOptions = {}): Promise<void> {
    await this.at(endpoint, MaintenanceService.moveLeader, { targetID }, options);
  }

  /** Alarms in force. */
  alarms(options?: CallOptions): Promise<AlarmResponse> {
    return this.read(MaintenanceService.alarm, AlarmRequest.create(), options);
  }

  alarm(request: Partial<AlarmRequest>, options?: CallOptions): Promise<AlarmResponse> {
    const full = { ...AlarmRequest.create(), ...request };
    return this.write(MaintenanceService.alarm, full, options);
  }

  /** Of this endpoint and no other. */
  status(endpoint: string, options: CallOptions = {}): Promise<StatusResponse> {
    return this.at(endpoint, MaintenanceService.status, StatusRequest.create(), options);
  }

  /** Of this endpoint and no other; it serves nothing meanwhile, and ends it whoever waits. */
  async defragment(endpoint: string, options: CallOptions = {}): Promise<void> {
    const limits = { timeoutMs: MAINTENANCE_TIMEOUT_MS, ...options };
    const { defragment } = MaintenanceService;
    const call = this.at(endpoint, defragment, DefragmentRequest.create(), limits);
    await upkeep(call, 'the defragmentation');
  }

  /** As this member answers it, with or without a leader. */
  rangeAt(
    endpoint: string,
    request: Partial<RangeRequest>,
    options: CallOptions = {},
  ): Promise<RangeResponse> {
    return this.at(endpoint, RANGE, { ...RangeRequest.create(), ...request }, options);
  }

  /** Through this member and no other. */
  putAt(
    endpoint: string,
    request: Partial<PutRequest>,
    options: CallOptions = {},
  ): Promise<PutResponse> {
    return this.at(endpoint, KVService.put, { ...PutRequest.create(), ...request }, options);
  }

  /** The sum over the history up to `revision` as this endpoint has it; 0 is all of it. */
  hashKv(endpoint: string, revision: number, options: CallOptions = {}): Promise<HashKVResponse> {
    const limits = { timeoutMs: MAINTENANCE_TIMEOUT_MS, ...options };
    return this.at(endpoint, MaintenanceService.hashKv, { revision }, limits);
  }

  /** Raft as this member sees it; Unsupported by anything but our own nodes. */
  inspectRaft(
    endpoint: string,
    afterEvent: number,
    options: CallOptions = {},
  ): Promise<RaftResponse> {
    return this.at(endpoint, InspectService.raft, { afterEvent }, options);
  }

  /** What is wrong with this member on purpose; Unsupported where nothing can be. */
  faults(endpoint: string, options: CallOptions = {}): Promise<FaultSet> {
    return this.at(endpoint, FaultLabService.get, FaultGetRequest.create(), options);
  }

  setFaults(endpoint: string, faults: FaultSet, options: CallOptions = {}): Promise<FaultSet> {
    return this.at(endpoint, FaultLabService.set, faults, options);
  }

  /** A serializable one waits for nobody, so that a member that is behind may not have its revision. */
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

/** Says of upkeep that nobody waits for any longer that it goes on: etcd does not stop it for that. */
async function upkeep<T>(call: Promise<T>, what: string): Promise<T> {
  try {
    return await call;
  } catch (error) {
    throw error instanceof RemoteError && isGivenUp(error) ? stillGoingOn(error, what) : error;
  }
}

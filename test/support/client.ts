import {
  type Client,
  type ClientDuplexStream,
  credentials,
  Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import {
  type AlarmMember,
  AlarmRequest,
  AlarmRequest_AlarmAction,
  CompactionRequest,
  DefragmentRequest,
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  type PutResponse,
  RangeRequest,
  type RangeResponse,
  StatusRequest,
  type StatusResponse,
  TxnRequest,
  type TxnResponse,
  WatchRequest,
  type WatchResponse,
} from '#proto/etcd/rpc.ts';
import { FaultSet, type RaftResponse } from '#proto/raftdeck/inspect.ts';
import {
  ClusterClient,
  FaultLabClient,
  InspectClient,
  KVClient,
  LeaseClient,
  MaintenanceClient,
  WatchClient,
} from '#remote/clients.ts';

/** Long enough for a busy machine. A test that expects no response passes its own timeout. */
const TIMEOUT_MS = 30_000;

/** A test client for one member. It has no retries or failover, so tests see the member's own responses. */
export class TestClient {
  readonly kv: KVClient;
  readonly lease: LeaseClient;
  readonly cluster: ClusterClient;
  readonly maintenance: MaintenanceClient;
  readonly watcher: WatchClient;
  readonly inspector: InspectClient;
  readonly faultLab: FaultLabClient;
  readonly #clients: Client[];

  constructor(url: string) {
    const address = url.replace(/^http:\/\//, '');
    // Reconnect quickly to a member that was down. The default backoff grows to two minutes.
    const options = {
      'grpc.initial_reconnect_backoff_ms': 50,
      'grpc.max_reconnect_backoff_ms': 200,
    };
    const insecure = credentials.createInsecure();
    this.kv = new KVClient(address, insecure, options);
    this.lease = new LeaseClient(address, insecure, options);
    this.maintenance = new MaintenanceClient(address, insecure, options);
    this.watcher = new WatchClient(address, insecure, options);
    this.cluster = new ClusterClient(address, insecure, options);
    this.inspector = new InspectClient(address, insecure, options);
    this.faultLab = new FaultLabClient(address, insecure, options);
    const etcd = [this.kv, this.lease, this.maintenance, this.watcher, this.cluster];
    this.#clients = [...etcd, this.inspector, this.faultLab];
  }

  put(key: string, value: string, timeoutMs = TIMEOUT_MS): Promise<PutResponse> {
    const request = PutRequest.fromPartial({ key: Buffer.from(key), value: Buffer.from(value) });
    return call((done) => this.kv.put(request, new Metadata(), within(timeoutMs), done));
  }

  get(key: string, serializable = false, timeoutMs = TIMEOUT_MS): Promise<RangeResponse> {
    const request = RangeRequest.fromPartial({ key: Buffer.from(key), serializable });
    return call((done) => this.kv.range(request, new Metadata(), within(timeoutMs), done));
  }

  status(timeoutMs = TIMEOUT_MS): Promise<StatusResponse> {
    return call((done) =>
      this.maintenance.status(StatusRequest.create({}), new Metadata(), within(timeoutMs), done),
    );
  }

  /** Returns the Raft state that etcd's Status call does not report. */
  inspect(afterEvent = 0, timeoutMs = TIMEOUT_MS): Promise<RaftResponse> {
    return call((done) =>
      this.inspector.raft(
        { afterEvent, newestEntries: 0 },
        new Metadata(),
        within(timeoutMs),
        done,
      ),
    );
  }

  /** Replaces the member's injected faults. An empty set clears them. */
  setFaults(faults: Parameters<typeof FaultSet.fromPartial>[0], timeoutMs = TIMEOUT_MS) {
    const request = FaultSet.fromPartial(faults);
    return call<FaultSet>((done) =>
      this.faultLab.set(request, new Metadata(), within(timeoutMs), done),
    );
  }

  /** Reads a key at a past revision. */
  at(key: string, revision: number): Promise<RangeResponse> {
    const request = RangeRequest.fromPartial({ key: Buffer.from(key), revision });
    return call((done) => this.kv.range(request, new Metadata(), within(TIMEOUT_MS), done));
  }

  /** Returns the keys and values with this prefix, read from the member's local state. */
  async local(prefix: string, timeoutMs = TIMEOUT_MS): Promise<Map<string, string>> {
    // A zero byte means "first key" as the start and "unbounded" as the end.
    const key = Buffer.from(prefix === '' ? '\0' : prefix);
    const rangeEnd = Buffer.from(prefix === '' ? '\0' : prefix);
    if (prefix !== '') rangeEnd[rangeEnd.length - 1] = (rangeEnd.at(-1) as number) + 1;
    const request = RangeRequest.fromPartial({ key, rangeEnd, serializable: true });
    const { kvs } = await call<RangeResponse>((done) =>
      this.kv.range(request, new Metadata(), within(timeoutMs), done),
    );
    return new Map(kvs.map((kv) => [kv.key.toString(), kv.value.toString()]));
  }

  async delete(key: string, timeoutMs = TIMEOUT_MS): Promise<void> {
    const request = DeleteRangeRequest.fromPartial({ key: Buffer.from(key) });
    await call((done) => this.kv.deleteRange(request, new Metadata(), within(timeoutMs), done));
  }

  txn(request: Parameters<typeof TxnRequest.fromPartial>[0]): Promise<TxnResponse> {
    const whole = TxnRequest.fromPartial(request);
    return call((done) => this.kv.txn(whole, new Metadata(), within(TIMEOUT_MS), done));
  }

  /** Resolves once the history is physically removed, unless `physical` is false. */
  async compact(revision: number, physical = true): Promise<void> {
    const request = CompactionRequest.fromPartial({ revision, physical });
    await call((done) => this.kv.compact(request, new Metadata(), within(2 * TIMEOUT_MS), done));
  }

  async grant(ttlSeconds: number): Promise<void> {
    const request = LeaseGrantRequest.fromPartial({ TTL: ttlSeconds });
    await call((done) => this.lease.leaseGrant(request, new Metadata(), within(TIMEOUT_MS), done));
  }

  async alarms(): Promise<AlarmMember[]> {
    const request = AlarmRequest.fromPartial({ action: AlarmRequest_AlarmAction.GET });
    const { alarms } = await call<{ alarms: AlarmMember[] }>((done) =>
      this.maintenance.alarm(request, new Metadata(), within(TIMEOUT_MS), done),
    );
    return alarms;
  }

  /** Disarms all alarms, as etcdctl does. */
  async disarm(): Promise<void> {
    for (const { memberID, alarm } of await this.alarms()) {
      const action = AlarmRequest_AlarmAction.DEACTIVATE;
      const request = AlarmRequest.fromPartial({ action, memberID, alarm });
      await call((done) =>
        this.maintenance.alarm(request, new Metadata(), within(TIMEOUT_MS), done),
      );
    }
  }

  async defragment(): Promise<void> {
    const request = DefragmentRequest.create({});
    await call((done) =>
      this.maintenance.defragment(request, new Metadata(), within(2 * TIMEOUT_MS), done),
    );
  }

  /** Watches one key until the stream is cancelled. */
  watch(
    create: { key: string; progressNotify?: boolean },
    onResponse: (response: WatchResponse) => void,
  ): ClientDuplexStream<WatchRequest, WatchResponse> {
    const stream = this.watcher.watch(new Metadata());
    stream.on('data', onResponse);
    // Cancelling emits an error. A real failure still shows, because the expected responses are missing.
    stream.on('error', () => {});
    const createRequest = { ...create, key: Buffer.from(create.key) };
    stream.write(
      WatchRequest.fromPartial({
        requestUnion: { $case: 'createRequest', value: createRequest },
      }),
    );
    return stream;
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }
}

function within(timeoutMs: number): { deadline: number } {
  return { deadline: Date.now() + timeoutMs };
}

function call<T>(
  start: (done: (error: ServiceError | null, response: T) => void) => unknown,
): Promise<T> {
  return new Promise((resolve, reject) => {
    start((error, response) => (error === null ? resolve(response) : reject(error)));
  });
}

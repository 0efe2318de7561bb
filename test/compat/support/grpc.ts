import { randomUUID } from 'node:crypto';
import {
  type CallOptions,
  type ClientDuplexStream,
  credentials,
  Metadata,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { until } from '#base/testing/wait.ts';
import {
  type CompactionResponse,
  DeleteRangeRequest,
  type DeleteRangeResponse,
  type HashKVResponse,
  type LeaseGrantResponse,
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  type LeaseRevokeResponse,
  PutRequest,
  type PutResponse,
  RangeRequest,
  type RangeResponse,
  TxnRequest,
  type TxnResponse,
  WatchCreateRequest,
  WatchRequest,
  type WatchResponse,
} from '#proto/etcd/rpc.ts';
import {
  ClusterClient,
  KVClient,
  LeaseClient,
  MaintenanceClient,
  WatchClient,
} from '#remote/clients.ts';
import type { TestMember } from '../../support/cluster.ts';

const CALL_TIMEOUT_MS = 30_000;

/** Our generated grpc-js clients, all connected to one target. */
export class GrpcClients {
  readonly kv: KVClient;
  readonly watch: WatchClient;
  readonly lease: LeaseClient;
  readonly cluster: ClusterClient;
  readonly maintenance: MaintenanceClient;

  /** `ownConnection` avoids the connection that all other clients of the same address share. */
  constructor({ address }: Pick<TestMember, 'address'>, ownConnection = false) {
    const insecure = credentials.createInsecure();
    const options = {
      'grpc.max_receive_message_length': -1,
      'grpc.max_send_message_length': -1,
      // A unique value for any channel option gives the client its own connection pool.
      ...(ownConnection && { 'grpc.primary_user_agent': `own-${randomUUID()}` }),
    };
    this.kv = new KVClient(address, insecure, options);
    this.watch = new WatchClient(address, insecure, options);
    this.lease = new LeaseClient(address, insecure, options);
    this.cluster = new ClusterClient(address, insecure, options);
    this.maintenance = new MaintenanceClient(address, insecure, options);
  }

  close(): void {
    for (const client of [this.kv, this.watch, this.lease, this.cluster, this.maintenance]) {
      client.close();
    }
  }

  /** Returns the store's current revision. */
  async revision(): Promise<number> {
    const { header } = await this.range({ key: Buffer.of(0) });
    return header?.revision ?? 0;
  }

  range(request: Parameters<typeof RangeRequest.fromPartial>[0]): Promise<RangeResponse> {
    const full = RangeRequest.fromPartial(request);
    return call((...rest) => this.kv.range(full, ...rest));
  }

  put(request: Parameters<typeof PutRequest.fromPartial>[0]): Promise<PutResponse> {
    const full = PutRequest.fromPartial(request);
    return call((...rest) => this.kv.put(full, ...rest));
  }

  /** Puts a string key and value. */
  async set(key: string, value: string): Promise<PutResponse> {
    return this.put({ key: Buffer.from(key), value: Buffer.from(value) });
  }

  deleteRange(
    request: Parameters<typeof DeleteRangeRequest.fromPartial>[0],
  ): Promise<DeleteRangeResponse> {
    const full = DeleteRangeRequest.fromPartial(request);
    return call((...rest) => this.kv.deleteRange(full, ...rest));
  }

  txn(request: Parameters<typeof TxnRequest.fromPartial>[0]): Promise<TxnResponse> {
    const full = TxnRequest.fromPartial(request);
    return call((...rest) => this.kv.txn(full, ...rest));
  }

  compact(revision: number, physical = false): Promise<CompactionResponse> {
    return call((...rest) => this.kv.compact({ revision, physical }, ...rest));
  }

  grant(ID: bigint, TTL: number): Promise<LeaseGrantResponse> {
    return call((...rest) => this.lease.leaseGrant({ ID, TTL }, ...rest));
  }

  hashKv(revision = 0): Promise<HashKVResponse> {
    return call((...rest) => this.maintenance.hashKv({ revision }, ...rest));
  }

  revoke(ID: bigint): Promise<LeaseRevokeResponse> {
    return call((...rest) => this.lease.leaseRevoke({ ID }, ...rest));
  }
}

type Done<Response> = (error: ServiceError | null, response: Response) => void;

/**
 * Returns the error of a call, with the status DEADLINE_EXCEEDED if it was cancelled at its deadline. Recent etcd
 * versions reset the stream then, and grpc-js reports a cancellation if the reset arrives before its own timer fires.
 */
export function withDeadlineStatus(error: ServiceError, deadline: number): ServiceError {
  if (error.code !== status.CANCELLED || Date.now() < deadline) return error;
  return Object.assign(error, { code: status.DEADLINE_EXCEEDED });
}

/** Makes a unary call with a deadline: `call((...rest) => clients.kv.put(request, ...rest))`. */
export function call<Response>(
  start: (metadata: Metadata, options: Partial<CallOptions>, done: Done<Response>) => unknown,
  timeoutMs: number = CALL_TIMEOUT_MS,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const options = { deadline: Date.now() + timeoutMs };
    start(new Metadata(), options, (error, response) =>
      error === null ? resolve(response) : reject(withDeadlineStatus(error, options.deadline)),
    );
  });
}

export interface GrpcFailure {
  code: number;
  message: string;
}

/** Returns the status of a failed call. Throws if the call succeeds. */
export async function failure(response: Promise<unknown>): Promise<GrpcFailure> {
  try {
    await response;
  } catch (error) {
    const { code, details } = error as ServiceError;
    return { code, message: details };
  }
  throw new Error('the call succeeded, but was expected to fail');
}

/**
 * Throws unless the call times out. Either the client or the server may notice the deadline first, and etcd's server
 * has no dedicated status code for it.
 */
export async function ranOutOfTime(response: Promise<unknown>): Promise<void> {
  const { code, message } = await failure(response);
  if (code === status.DEADLINE_EXCEEDED) return;
  if (code === status.UNKNOWN && message === 'context deadline exceeded') return;
  throw new Error(`not late but ${code}: ${message}`);
}

/** Returns a call's response, or its status if it fails. */
export async function outcome(response: Promise<unknown>): Promise<unknown> {
  return response.catch(() => failure(response));
}

/** Runs a case with clients that are closed after it. */
export async function withClients<T>(
  target: TestMember,
  run: (clients: GrpcClients) => Promise<T>,
): Promise<T> {
  const clients = new GrpcClients(target);
  try {
    return await run(clients);
  } finally {
    clients.close();
  }
}

/** A Watch stream and the responses received so far. */
export class WatchCall {
  readonly received: WatchResponse[] = [];
  /** The stream's final status. It is CANCELLED if the client closed the stream. */
  readonly ended: Promise<GrpcFailure>;
  readonly #stream: ClientDuplexStream<WatchRequest, WatchResponse>;

  constructor(
    clients: GrpcClients,
    metadata: Record<string, string> = {},
    onResponse: (response: WatchResponse) => void = () => {},
  ) {
    const sent = new Metadata();
    for (const [name, value] of Object.entries(metadata)) sent.set(name, value);
    this.#stream = clients.watch.watch(sent);
    this.#stream.on('data', (response: WatchResponse) => {
      this.received.push(response);
      onResponse(response);
    });
    this.#stream.on('error', () => {});
    this.ended = new Promise((resolve) =>
      this.#stream.on('status', ({ code, details }) => resolve({ code, message: details })),
    );
  }

  send(request: Parameters<typeof WatchRequest.fromPartial>[0]): void {
    this.#stream.write(WatchRequest.fromPartial(request));
  }

  create(value: Parameters<typeof WatchCreateRequest.fromPartial>[0]): void {
    const full = WatchCreateRequest.fromPartial(value);
    this.send({ requestUnion: { $case: 'createRequest', value: full } });
  }

  cancel(watchId: number): void {
    this.send({ requestUnion: { $case: 'cancelRequest', value: { watchId } } });
  }

  requestProgress(): void {
    this.send({ requestUnion: { $case: 'progressRequest', value: {} } });
  }

  /** Returns the events received for one watcher. */
  eventsOf(watchId: number): WatchResponse['events'] {
    return this.received.flatMap((one) => (one.watchId === watchId ? one.events : []));
  }

  /** Stops reading, so that further responses queue up on the server. */
  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  /** Waits until `count` responses have arrived in total, and returns them. */
  async responses(count: number): Promise<WatchResponse[]> {
    const enough = () => (this.received.length >= count ? true : undefined);
    await until(`${count} watch responses, has ${this.received.length}`, enough, CALL_TIMEOUT_MS);
    return this.received.slice(0, count);
  }

  /** Waits for `count` events and returns them, regardless of how they were batched. */
  async events(count: number): Promise<WatchResponse['events']> {
    const all = () => this.received.flatMap(({ events }) => events);
    const enough = () => (all().length >= count ? true : undefined);
    await until(`${count} watch events, has ${all().length}`, enough, CALL_TIMEOUT_MS);
    return all().slice(0, count);
  }

  close(): void {
    this.#stream.cancel();
  }
}

/** A LeaseKeepAlive stream and its final status. */
export class KeepAliveCall {
  readonly ended: Promise<GrpcFailure>;
  readonly #stream: ClientDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>;

  constructor(clients: GrpcClients, metadata: Record<string, string> = {}) {
    this.#stream = clients.lease.leaseKeepAlive(Metadata.fromHttp2Headers(metadata));
    this.#stream.on('error', () => {}).resume();
    this.ended = new Promise((resolve) =>
      this.#stream.on('status', ({ code, details }) => resolve({ code, message: details })),
    );
  }

  send(ID: bigint): void {
    this.#stream.write({ ID });
  }

  close(): void {
    this.#stream.cancel();
  }
}

/**
 * The context of a running experiment. It records each request and response, keeps all keys under its own prefix, and
 * cleans up afterwards.
 */
import { randomBytes } from 'node:crypto';
import { idToHex, prefixEnd } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type {
  ExperimentActor,
  ExperimentItem,
  ExperimentParams,
} from '#contract/store-comparison/experiments.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import { type Event, Event_EventType, type KeyValue } from '#proto/etcd/kv.ts';
import type { RangeRequest, RangeResponse, TxnRequest, TxnResponse } from '#proto/etcd/rpc.ts';
import { type LockResponse, LockService } from '#proto/etcd/v3lock.ts';
import type { Method } from '#remote/channel.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isServiceError, RemoteError, toRemoteError } from '#remote/errors.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import { failure } from '../../shared/errors.ts';

/** Experiments write only below this prefix. */
export const EXPERIMENT_PREFIX = 'raftdeck-notes/';
/** The time limit of one experiment, including its waits. */
export const EXPERIMENT_TIMEOUT_MS = 60_000;
const CLEANUP_TIMEOUT_MS = 5_000;
/** A longer HTTP response body is not shown. */
const MAX_SHOWN = 300;
/** Calls that cannot create a key. Any other call counts as a write. */
const KEYLESS_METHODS = ['Range', 'Watch', 'LeaseGrant'];

export interface ExperimentOptions {
  etcd: EtcdConnection;
  push: (item: ExperimentItem) => void;
  signal: AbortSignal;
  clock: Clock;
}

export class ExperimentRun {
  readonly prefix = `${EXPERIMENT_PREFIX}${randomBytes(6).toString('hex')}/`;
  readonly etcd: EtcdConnection;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly #push: (item: ExperimentItem) => void;
  readonly #startedAtMs: number;
  readonly #leases = new Set<bigint>();
  readonly #watches = new Set<ExperimentWatch>();
  #calls = 0;
  #checks = 0;
  #held = 0;
  /** The number of writes that were sent and not denied, so each may have created a key. */
  #writes = 0;

  constructor(options: ExperimentOptions) {
    this.etcd = options.etcd;
    this.signal = options.signal;
    this.clock = options.clock;
    this.#push = options.push;
    this.#startedAtMs = options.clock.nowMs();
  }

  get atMs(): number {
    return Math.round(this.clock.nowMs() - this.#startedAtMs);
  }

  /** Whether there was at least one check, and all checks passed. */
  get held(): boolean {
    return this.#checks > 0 && this.#held === this.#checks;
  }

  key(name: string): Buffer {
    return Buffer.from(this.prefix + name);
  }

  /** Reports a narration line in both languages. `{name}` is replaced by a parameter. */
  narrate(en: string, zh: string, params: ExperimentParams = {}): void {
    this.#push({ kind: 'say', text: { en, zh }, params, atMs: this.atMs });
  }

  /** Reports an observation, and whether it confirms the claim. */
  check(en: string, zh: string, held: boolean, params: ExperimentParams = {}): void {
    this.#checks += 1;
    if (held) this.#held += 1;
    this.#push({ kind: 'check', text: { en, zh }, params, held });
  }

  /** Makes and records one call. A failure is recorded and then thrown. */
  async call<T>(
    call: { who: ExperimentActor; method: string; request: string },
    make: () => Promise<T>,
    describe: (response: T) => string,
  ): Promise<T> {
    this.signal.throwIfAborted();
    const id = ++this.#calls;
    this.#push({ kind: 'sent', call: id, ...call, atMs: this.atMs });
    const answered = (ok: boolean, response: string) =>
      this.#push({ kind: 'answer', call: id, ok, response, atMs: this.atMs });
    const isWrite = !KEYLESS_METHODS.includes(call.method);
    if (isWrite) this.#writes += 1;
    try {
      const response = await make();
      answered(true, describe(response));
      return response;
    } catch (error) {
      if (isWrite && isDenied(error)) this.#writes -= 1;
      answered(false, errorMessage(error));
      throw error;
    }
  }

  /** Returns the revision of the write. */
  async put(who: ExperimentActor, name: string, value: string, lease = 0n): Promise<number> {
    const leased = lease === 0n ? '' : ` lease=${idToHex(lease)}`;
    const { header } = await this.call(
      { who, method: 'Put', request: `key=${name} value="${value}"${leased}` },
      () =>
        this.etcd.put({ key: this.key(name), value: Buffer.from(value), lease }, this.#options()),
      (response) => `revision=${response.header?.revision ?? 0}`,
    );
    return header?.revision ?? 0;
  }

  async get(who: ExperimentActor, name: string): Promise<KeyValue | null> {
    return (await this.range(who, `key=${name}`, { key: this.key(name) })).kvs[0] ?? null;
  }

  /** Runs a transaction, and records the results of any reads in it. */
  txn(who: ExperimentActor, summary: string, request: Partial<TxnRequest>): Promise<TxnResponse> {
    return this.call(
      { who, method: 'Txn', request: summary },
      () => this.etcd.txn(request, this.#options()),
      (response) => {
        const reads = response.responses.flatMap(({ response: one }) =>
          one?.$case === 'responseRange' ? [this.describeRange(one.value)] : [],
        );
        const parts = [`succeeded=${response.succeeded}`, ...reads];
        if (response.succeeded) parts.push(`revision=${response.header?.revision ?? 0}`);
        return parts.join(' ');
      },
    );
  }

  async grant(who: ExperimentActor, ttl: number): Promise<{ id: bigint; ttl: number }> {
    const response = await this.call(
      { who, method: 'LeaseGrant', request: `TTL=${ttl}` },
      () => this.etcd.leaseGrant({ TTL: ttl, ID: 0n }, this.#options()),
      ({ ID, TTL }) => `ID=${idToHex(ID)} TTL=${TTL}`,
    );
    this.#leases.add(response.ID);
    return { id: response.ID, ttl: response.TTL };
  }

  async revoke(who: ExperimentActor, id: bigint): Promise<void> {
    await this.call(
      { who, method: 'LeaseRevoke', request: `ID=${idToHex(id)}` },
      () => this.etcd.leaseRevoke(id, this.#options()),
      () => 'OK',
    );
    this.#leases.delete(id);
  }

  /** Waits up to `timeoutMs` to acquire the lock. */
  lock(
    who: ExperimentActor,
    name: string,
    lease: bigint,
    timeoutMs: number,
  ): Promise<LockResponse> {
    return this.call(
      { who, method: 'Lock', request: `name=${name} lease=${idToHex(lease)}` },
      () => this.unary(LockService.lock, { name: this.key(name), lease }, timeoutMs),
      ({ key }) => `key=${this.shortKey(key)}`,
    );
  }

  /** Calls a service for which the connection has no method. */
  unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Response> {
    const [channel] = this.etcd.candidates();
    if (channel === undefined) throw failure('Unavailable', experimentsMessage('noEndpoint'));
    return channel.unary(method, request, { timeoutMs, signal: this.signal, requireLeader: true });
  }

  range(
    who: ExperimentActor,
    summary: string,
    request: Partial<RangeRequest>,
  ): Promise<RangeResponse> {
    return this.call(
      { who, method: 'Range', request: summary },
      () => this.etcd.range(request, this.#options()),
      (answer) => this.describeRange(answer),
    );
  }

  /** Returns the cluster's error message, or null if the request succeeded. Other errors are thrown. */
  async refusal(work: Promise<unknown>): Promise<string | null> {
    try {
      await work;
      return null;
    } catch (error) {
      this.signal.throwIfAborted();
      if (!(error instanceof RemoteError) && !isServiceError(error)) throw error;
      return errorMessage(error);
    }
  }

  /** Opens a watch and waits until the server has created it. */
  async watch(who: ExperimentActor, name: string, fromRevision = 0): Promise<ExperimentWatch> {
    const from = fromRevision === 0 ? '' : ` start_revision=${fromRevision}`;
    const watch = new ExperimentWatch(this, this.key(name), fromRevision, (text) =>
      this.event(who, text),
    );
    this.#watches.add(watch);
    await this.call(
      { who, method: 'Watch', request: `key=${name}${from}` },
      () => watch.opened,
      (revision) => `created revision=${revision}`,
    );
    return watch;
  }

  /** Waits until `holds` returns true. Throws Timeout after `withinMs`, or the abort reason if the run is stopped. */
  async until(holds: () => boolean | Promise<boolean>, withinMs: number): Promise<void> {
    const deadline = this.clock.nowMs() + withinMs;
    while (!(await holds())) {
      this.signal.throwIfAborted();
      if (this.clock.nowMs() > deadline) {
        throw failure(
          'Timeout',
          experimentsMessage('notObserved', { n: Math.round(withinMs / 1_000) }),
        );
      }
      await new Promise<void>((resolve) => this.clock.setTimer(20, resolve));
    }
  }

  /** Records an event from one of the experiment's streams. */
  event(who: ExperimentActor, text: string): void {
    this.#push({ kind: 'event', who, text, atMs: this.atMs });
  }

  /** Sends a GET without a body, a PUT with a form, or a POST with JSON. */
  http(
    who: ExperimentActor,
    url: string,
    body?: object,
    token = '',
  ): Promise<{ status: number; text: string }> {
    const isForm = body instanceof URLSearchParams;
    const method = body === undefined ? 'GET' : isForm ? 'PUT' : 'POST';
    const sent = body === undefined || isForm ? (body ?? null) : JSON.stringify(body);
    const { pathname, search } = new URL(url);
    return this.call(
      { who, method, request: `${pathname}${search} ${sent ?? ''}`.trim() },
      async () => {
        const headers = token === '' ? {} : { authorization: token };
        const response = await fetch(url, { method, body: sent, headers, signal: this.signal });
        return { status: response.status, text: await response.text() };
      },
      ({ status, text }) => `${status} ${text.length > MAX_SHOWN ? '…' : text.trim()}`,
    );
  }

  pause(ms: number): Promise<void> {
    const endMs = this.clock.nowMs() + ms;
    return this.until(() => this.clock.nowMs() >= endMs, 2 * ms);
  }

  /** Formats a response: `key="value" mod_revision=…` for one key, otherwise the count and the keys. */
  describeRange(response: RangeResponse): string {
    if (response.kvs.length > 1) {
      const keys = response.kvs.map(({ key }) => this.shortKey(key));
      return `count=${response.count} ${keys.join(', ')}`;
    }
    const kv = response.kvs[0];
    if (kv === undefined) return `count=${response.count}`;
    return `${this.shortKey(kv.key)}="${kv.value.toString()}" mod_revision=${kv.modRevision}`;
  }

  /** Returns a key without the run's prefix, which is shown once at the start. */
  shortKey(key: Buffer): string {
    const text = key.toString();
    return text.startsWith(this.prefix) ? text.slice(this.prefix.length) : text;
  }

  /**
   * Deletes the run's keys and leases, even after it was stopped. `left` counts the remaining keys, or is null if
   * some may remain.
   */
  async cleanUp(): Promise<{ keys: number; leases: number; left: number | null; error?: string }> {
    for (const watch of this.#watches) watch.close();
    const range = { key: Buffer.from(this.prefix), rangeEnd: prefixEnd(Buffer.from(this.prefix)) };
    const options = { timeoutMs: CLEANUP_TIMEOUT_MS };
    let leases = 0;
    for (const lease of this.#leases) {
      try {
        await this.etcd.leaseRevoke(lease, options);
        leases += 1;
      } catch (error) {
        // The lease has already expired, or it will expire together with its keys.
        if (!(error instanceof RemoteError)) throw error;
      }
    }
    try {
      const { deleted } = await this.etcd.deleteRange(range, options);
      const { count } = await this.etcd.range({ ...range, countOnly: true }, options);
      return { keys: deleted, leases, left: count };
    } catch (error) {
      if (!(error instanceof RemoteError)) throw error;
      if (this.#writes === 0 && isDenied(error)) return { keys: 0, leases, left: 0 };
      return { keys: 0, leases, left: null, error: error.message };
    }
  }

  #options() {
    return { signal: this.signal };
  }
}

/** A watch on one key that collects its events. */
export class ExperimentWatch {
  readonly events: Event[] = [];
  /** Set if the server cancelled the watch because its start revision is compacted. */
  compactRevision: number | null = null;
  /** Resolves with the cluster's revision when the server has created the watch. */
  readonly opened: Promise<number>;
  readonly #subscription: WatchSubscription;
  readonly #opening = Promise.withResolvers<number>();

  constructor(
    experiment: ExperimentRun,
    key: Buffer,
    startRevision: number,
    onEvent: (text: string) => void,
  ) {
    this.opened = this.#opening.promise;
    // A watch may be closed before anything awaits `opened`.
    this.opened.catch(() => {});
    const options = { key, rangeEnd: Buffer.alloc(0), startRevision, prevKv: false };
    this.#subscription = new WatchSubscription(
      experiment.etcd,
      options,
      (report) => {
        if (report.kind === 'opened') this.#opening.resolve(report.revision);
        if (report.kind === 'compacted') {
          this.compactRevision = report.compactRevision;
          onEvent(`cancelled compact_revision=${report.compactRevision}`);
        }
        if (report.kind === 'failed') this.#opening.reject(failure('Unavailable', report.error));
        if (report.kind !== 'events') return;
        this.events.push(...report.events);
        for (const event of report.events) onEvent(describeEvent(experiment, event));
      },
      experiment.clock,
    );
    experiment.signal.addEventListener('abort', () => this.close(), { once: true });
  }

  close(): void {
    this.#subscription.dispose();
    this.#opening.reject(failure('Cancelled', experimentsMessage('watchClosed')));
  }
}

function isDenied(error: unknown): boolean {
  const { code } = toRemoteError(error, { endpoint: '', method: '' });
  return code === 'PermissionDenied' || code === 'Unauthenticated';
}

function describeEvent(experiment: ExperimentRun, { type, kv }: Event): string {
  const name = experiment.shortKey(kv?.key ?? Buffer.alloc(0));
  const at = `revision=${kv?.modRevision ?? 0}`;
  if (type === Event_EventType.DELETE) return `DELETE ${name} ${at}`;
  return `PUT ${name}="${kv?.value.toString() ?? ''}" ${at}`;
}

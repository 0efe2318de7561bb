import { setImmediate as afterInput } from 'node:timers/promises';
import { type ClientUnaryCall, InterceptingCall, type Interceptor } from '@grpc/grpc-js';
import type { Disposable } from '#base/disposable.ts';
import { KVService, RangeRequest } from '#proto/etcd/rpc.ts';
import type { Access } from './access.ts';
import { type CallLimits, notSent, timeLeft } from './call-parts.ts';
import { isAbandoned, RemoteError } from './errors.ts';
import type { CallProgress, Flow } from './flow/traffic.ts';
import { FAIL_OVER_MS } from './retry-policy.ts';
import { interruptStream } from './stream-interceptors.ts';
import type { Transport } from './transport.ts';
import type { UnaryCall } from './unary-call.ts';
import { MIN_AGE_MS, READS, type VerifiedLink } from './verified-link.ts';

/** While a call waits, the member is probed at this interval. */
const PROBE_INTERVAL_MS = 400;
const PROBE_TIMEOUT_MS = 600;
/** A connection with open streams is checked at this interval. With the check's timeout, it stays below the recovery time. */
const HEARTBEAT_INTERVAL_MS = 2_000;
/** The limit for the check that follows when another connection to the cluster has gone silent. */
const SUSPECT_TIMEOUT_MS = 1_000;
/** After GOAWAY a connection accepts no probe or heartbeat, so this much silence is the only sign that it has died. */
const DRAINING_SILENCE_MS = 1_500;
/** Every member responds to this request immediately, with a result or an error, even without a leader. */
const PROBE: RangeRequest = {
  ...RangeRequest.create(),
  key: Buffer.from([0]),
  limit: 1,
  countOnly: true,
  serializable: true,
};

/** The result of a read that was cancelled because its connection has been replaced. */
const MOVED = Symbol('moved');

/** Sends calls, and detects a dead connection with probes long before a timeout or a keepalive would. */
export class LivenessGuard implements Disposable {
  readonly #link: VerifiedLink;
  readonly #access: Access;
  readonly #streams = new Map<InterceptingCall, Transport>();
  readonly #silences: Disposable;
  #isProbing = false;
  #isSuspect = false;
  /** When any connection to the cluster was last found to be dead. */
  #silenceAtMs = Number.NEGATIVE_INFINITY;
  #cancelHeartbeat: (() => void) | null = null;

  constructor(link: VerifiedLink, access: Access) {
    this.#link = link;
    this.#access = access;
    this.#silences = access.silences.on(() => {
      this.#silenceAtMs = access.clock.nowMs();
      // Otherwise a stream would fail over to each dead connection in turn, and wait for each to time out.
      void this.#checkSuspect();
    });
  }

  /**
   * Checks the connection regularly while this stream is open, because a quiet stream looks the same as a dead one.
   * HTTP/2 pings cannot do that, since etcd allows only one every five seconds.
   */
  heartbeat(transport: Transport): Interceptor {
    return (options, nextCall) => {
      const forget = (): void => {
        this.#streams.delete(call);
        if (this.#streams.size === 0) this.#stopHeartbeat();
      };
      const call: InterceptingCall = new InterceptingCall(nextCall(options), {
        start: (metadata, _listener, next) =>
          next(metadata, {
            onReceiveStatus: (status, pass) => {
              forget();
              pass(status);
            },
          }),
        cancel: (next) => {
          forget();
          next();
        },
      });
      this.#streams.set(call, transport);
      if (this.#cancelHeartbeat === null) this.#scheduleHeartbeat();
      return call;
    };
  }

  dispose(): void {
    this.#silences.dispose();
    this.#stopHeartbeat();
  }

  async #checkSuspect(): Promise<void> {
    if (this.#isSuspect || !this.#link.transport.isReady) return;
    this.#isSuspect = true;
    await this.#link.sendHeartbeat(SUSPECT_TIMEOUT_MS);
    this.#isSuspect = false;
  }

  #scheduleHeartbeat(): void {
    const { clock, roundTrip } = this.#access;
    this.#cancelHeartbeat = clock.setTimer(HEARTBEAT_INTERVAL_MS * roundTrip.factor, () => {
      this.#scheduleHeartbeat();
      void this.#link.sendHeartbeat();
      for (const [call, { flow }] of [...this.#streams]) {
        if (this.#isSilentWhileDraining(flow)) interruptStream(call);
      }
    });
  }

  #isSilentWhileDraining(flow: Flow | null | undefined): boolean {
    return (flow?.drainingSilenceMs ?? 0) > DRAINING_SILENCE_MS * this.#access.roundTrip.factor;
  }

  #stopHeartbeat(): void {
    this.#cancelHeartbeat?.();
    this.#cancelHeartbeat = null;
  }

  /** Sends a call. Whenever the connection turns out to be dead, a read is sent again on the new connection. */
  async send<Request, Response>(call: UnaryCall<Request, Response>): Promise<Response> {
    const { limits, token } = call;
    const { clock } = this.#access;
    const endsAtMs = clock.nowMs() + limits.timeoutMs;
    // A write must not be sent twice, so the connection is checked first.
    if (!READS.has(call.method.path)) await this.checkIfIdle(limits, token);
    for (;;) {
      const result = await this.#sendOnce({ ...call, limits: timeLeft(limits, endsAtMs, clock) });
      if (result !== MOVED) return result;
    }
  }

  async #sendOnce<Request, Response>(
    call: UnaryCall<Request, Response>,
  ): Promise<Response | typeof MOVED> {
    const { limits, token } = call;
    const { clock } = this.#access;
    const startedAtMs = clock.nowMs();
    const isRead = READS.has(call.method.path);
    let isMoved = false;
    let hasHeaders = false;
    let sent: { call: ClientUnaryCall; progress: CallProgress } | undefined;
    const onCall = (call: ClientUnaryCall, progress: CallProgress): void => {
      sent = { call, progress };
      call.once('metadata', () => {
        hasHeaders = true;
      });
    };
    const move = (): void => {
      // A large response may pause on a lossy link, and is too costly to repeat.
      if (sent === undefined || sent.progress.isDownload) return;
      isMoved = true;
      sent.call.cancel();
    };
    if (isRead) this.#link.onReplaced.add(move);
    const stopProbing = this.#repeat(() => {
      // A slow read is silent too, and repeating it would waste its time.
      const mayBeSlow = !hasHeaders && this.#silenceAtMs < startedAtMs;
      if (isRead && !mayBeSlow && this.#isSilentWhileDraining(sent?.progress.flow)) move();
      const { lastResponseAtMs } = this.#link;
      const isQuiet = clock.nowMs() - lastResponseAtMs > this.#probeIntervalMs;
      if (lastResponseAtMs <= startedAtMs) void this.#probe(startedAtMs, token);
      // The connection may also die after other responses, or after the headers of this one.
      else if (isRead && isQuiet && !sent?.progress.isDownload) void this.#checkSuspect();
    });
    try {
      return await this.#link.send({ ...call, limits: { ...limits, onCall } });
    } catch (error) {
      if (!isMoved || limits.signal?.aborted) throw error;
      return MOVED;
    } finally {
      stopProbing();
      this.#link.onReplaced.delete(move);
    }
  }

  /**
   * Probes a connection that has been idle. A timeout is thrown, with the outcome "unsent", only if other members can
   * be tried instead.
   */
  async checkIfIdle(limits: CallLimits, token: string | null): Promise<void> {
    const activeAtMs = Math.max(this.#link.lastResponseAtMs, this.#link.transport.createdAtMs);
    if (this.#access.clock.nowMs() - activeAtMs <= MIN_AGE_MS) return;
    const { hasOthers = false } = limits;
    const maxMs = hasOthers ? FAIL_OVER_MS * this.#access.timeoutFactor : Number.POSITIVE_INFINITY;
    try {
      await this.send(
        this.#probeCall({ ...limits, timeoutMs: Math.min(limits.timeoutMs / 2, maxMs) }, token),
      );
    } catch (error) {
      const isSilent = error instanceof RemoteError && error.code === 'Timeout';
      if (isSilent && hasOthers) throw notSent(error);
    }
  }

  get #probeIntervalMs(): number {
    return PROBE_INTERVAL_MS * this.#access.timeoutFactor;
  }

  /** Calls `check` at the interval of the probes. Returns a function that stops that. */
  #repeat(check: () => void): () => void {
    const schedule = (): (() => void) =>
      this.#access.clock.setTimer(this.#probeIntervalMs, () => {
        cancelTimer = schedule();
        check();
      });
    let cancelTimer = schedule();
    return () => cancelTimer();
  }

  async #probe(startedAtMs: number, token: string | null): Promise<void> {
    const isNew = this.#access.clock.nowMs() - this.#link.transport.createdAtMs < MIN_AGE_MS;
    if (this.#isProbing || isNew) return;
    this.#isProbing = true;
    try {
      await this.#link.send(
        this.#probeCall({ timeoutMs: PROBE_TIMEOUT_MS * this.#access.timeoutFactor }, token),
      );
    } catch (error) {
      if (!(error instanceof RemoteError && isAbandoned(error))) return;
      // After an event-loop stall the response may be waiting in the socket, so pending I/O runs first.
      await afterInput();
      await afterInput();
      this.#link.replaceIfSilent(startedAtMs);
    } finally {
      this.#isProbing = false;
    }
  }

  #probeCall(limits: CallLimits, token: string | null): UnaryCall<RangeRequest, unknown> {
    const request = { ...PROBE, key: this.#access.permissions.probeKey ?? PROBE.key };
    return { method: KVService.range, request, limits: { ...limits, isCheck: true }, token };
  }
}

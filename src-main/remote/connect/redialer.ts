import { setMaxListeners } from 'node:events';
import type { Disposable } from '#base/disposable.ts';
import type { Access } from '../access.ts';
import { type CallLimits, neverSent, notResponding, timeLeft } from '../call-parts.ts';
import type { Endpoint } from '../endpoint.ts';
import { Transport } from '../transport.ts';

/**
 * Holds the current transport to one endpoint. It dials only for a caller that waits, and starts a new attempt when
 * one is overdue. The oldest overdue attempt continues beside the new one, because on a slow route every attempt is late.
 */
export class Redialer implements Disposable {
  readonly #endpoint: Endpoint;
  readonly #access: Access;
  /** Created on first use, because that loads the certificates, and most saved clusters are not used. */
  #current: Transport | null = null;
  #overdue: Transport | null = null;
  #isDisposed = false;

  constructor(endpoint: Endpoint, access: Access) {
    this.#endpoint = endpoint;
    this.#access = access;
  }

  get transport(): Transport {
    if (this.#current !== null) return this.#current;
    this.#current = new Transport(this.#endpoint, this.#access);
    if (this.#isDisposed) this.#current.close();
    return this.#current;
  }

  /** Replaces a transport that has closed or is overdue, or whose certificates were renewed before it was used. */
  renew(): void {
    const { phase, tlsStamp } = this.transport;
    const isOutdated =
      phase === 'idle' && this.#endpoint.secure && this.#access.tlsStamp !== tlsStamp;
    if (phase === 'closed' || phase === 'overdue' || isOutdated) this.replace();
  }

  /** Calls in flight on the old transport finish or fail on their own. */
  replace(): void {
    if (this.#isDisposed) return;
    const old = this.transport;
    const transport = new Transport(this.#endpoint, this.#access);
    this.#current = transport;
    // A stream that waits for the overdue attempt must not miss a connection that works.
    transport.changes.on(() => {
      if (transport.isReady && this.#overdue !== transport) this.#overdue?.close();
    });
    if (old.phase === 'overdue' && this.#overdue === null) this.#keepOverdue(old);
    else old.close();
  }

  /** Returns a connected transport. Throws an error with the outcome "unsent" if an attempt fails or the time is up. */
  async connect(limits: CallLimits): Promise<Transport> {
    const { clock } = this.#access;
    const endsAtMs = clock.nowMs() + limits.timeoutMs;
    for (;;) {
      this.renew();
      const transport = this.transport;
      const timeoutMs = Math.max(1, endsAtMs - clock.nowMs());
      await this.#wait(transport, { ...limits, timeoutMs }, true);
      const isLate = transport.phase === 'overdue' || transport.failure?.code === 'Timeout';
      if ((isLate || transport !== this.transport) && !this.#isDisposed) continue;
      transport.assertReady();
      return transport;
    }
  }

  /**
   * Like `connect`, for a stream, which is bound to its transport and cannot move to a later attempt. It fails as soon
   * as a later attempt has connected, so that it can be opened again there.
   */
  async connectOnly(transport: Transport, limits: CallLimits): Promise<void> {
    const { clock } = this.#access;
    const endsAtMs = clock.nowMs() + limits.timeoutMs;
    await this.#wait(transport, limits, true);
    if (transport.phase === 'overdue') {
      this.renew();
      this.transport.connect();
      await this.#wait(transport, timeLeft(limits, endsAtMs, clock), false);
    }
    transport.assertReady();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#current?.close();
    this.#overdue?.close();
  }

  #keepOverdue(overdue: Transport): void {
    this.#overdue = overdue;
    const subscription = overdue.changes.on(() => {
      subscription.dispose();
      this.#overdue = null;
      const newer = this.transport;
      const hasWon = overdue.isReady && !newer.isReady;
      if (hasWon) this.#current = overdue;
      (hasWon ? newer : overdue).close();
    });
  }

  /** Resolves when the transport is ready or closed, or optionally overdue. The time counts from the handshake's last step. */
  async #wait(transport: Transport, limits: CallLimits, endsIfOverdue: boolean): Promise<void> {
    const { signal, timeoutMs } = limits;
    const { address: endpoint, url } = this.#endpoint;
    const isOver = (): boolean =>
      ['ready', 'closed'].includes(transport.phase) ||
      (endsIfOverdue && transport.phase === 'overdue');
    if (transport.tlsError !== undefined) throw transport.tlsError;
    if (isOver()) return;
    const cancelled = () => neverSent({ endpoint, method: 'Connect' });
    if (signal?.aborted) throw cancelled();
    let cleanUp = (): void => {};
    await new Promise<void>((resolve, reject) => {
      const abort = () => reject(cancelled());
      const onLate = (): void => {
        // During the backoff, the previous attempt explains the failure.
        const previous = transport.phase === 'waiting' ? this.#access.dials.lastFailure(url) : null;
        reject(previous ?? this.#access.blameTunnel(this.#endpoint, notResponding(endpoint)));
      };
      const { traffic } = this.#access;
      const cancelDeadline = traffic.setDeadline(timeoutMs, onLate, () => transport.connectedAtMs);
      const subscription = transport.changes.on(() => isOver() && resolve());
      if (signal !== undefined) setMaxListeners(0, signal);
      signal?.addEventListener('abort', abort);
      cleanUp = () => {
        cancelDeadline();
        subscription.dispose();
        signal?.removeEventListener('abort', abort);
      };
      transport.connect();
    }).finally(() => cleanUp());
  }
}

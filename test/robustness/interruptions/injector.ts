/** Counts the requests of one episode, and starts each of its faults at the scheduled one. */
import { setTimeout as sleep } from 'node:timers/promises';
import { TxnRequest } from '#proto/etcd/rpc.ts';
import { kindOf } from './faults.ts';
import type { Gate, Request } from './network/relay.ts';
import type { Fault } from './schedule.ts';

const GRPC_PREFIX_BYTES = 5;
const WRITE_METHODS = ['Put', 'DeleteRange', 'LeaseGrant', 'LeaseRevoke'];
/** An overlapping fault starts this long after the other one, or sooner if that is shorter. */
const OVERLAP_MS = 400;

export interface Counts {
  requests: number;
  writes: number;
}

export interface InjectorHooks {
  /** Returns whether the action sent this request, as opposed to a view. */
  isOwn(request: Request): boolean;
  onOwnWrite(request: Request): void;
  hasCommand(): boolean;
  /** Resolves when the fault is over. */
  inject(fault: Fault, request: Request, release: () => void): Promise<void>;
}

export class Injector {
  readonly counts: Counts = { requests: 0, writes: 0 };
  /** The faults that have started, each with the request at which it did. */
  readonly log: string[] = [];
  readonly #rehearsed: Counts;
  readonly #hooks: InjectorHooks;
  #pending: Fault[];
  #active: Promise<unknown> | undefined;
  #phase: 'preparing' | 'acting' | 'over' = 'preparing';
  #requestsSinceFault = 0;

  /** `rehearsed` holds the counts of the same action without faults. */
  constructor(faults: readonly Fault[], rehearsed: Counts, hooks: InjectorHooks) {
    this.#pending = [...faults];
    this.#rehearsed = rehearsed;
    this.#hooks = hooks;
  }

  /** Whether a fault is active, or can still start. */
  get isBusy(): boolean {
    return this.#active !== undefined || this.#pending.length > 0;
  }

  get isActive(): boolean {
    return this.#active !== undefined;
  }

  startAction(): void {
    this.#phase = 'acting';
  }

  /** The faults that the action did not reach now strike the requests of the views. */
  endAction(): void {
    this.#phase = 'over';
    this.#pending = this.#pending.filter((fault) => {
      const { needs } = kindOf(fault);
      return needs !== 'action' && needs !== 'command';
    });
  }

  dropPending(): void {
    this.#pending = [];
  }

  intercept(request: Request): Gate | undefined {
    if (this.#phase === 'preparing') return undefined;
    const isOwn = this.#phase === 'acting' && this.#hooks.isOwn(request);
    const isOwnWrite = isOwn && isWrite(request);
    if (isOwn) this.counts.requests += 1;
    if (isOwnWrite) {
      this.counts.writes += 1;
      this.#hooks.onOwnWrite(request);
    }
    if (this.#active !== undefined) return undefined;
    this.#requestsSinceFault += 1;
    const fault = this.#pending.find(
      (one) => this.#canStrike(one, request, isOwn) && this.#isDue(one, isOwn, isOwnWrite),
    );
    if (fault === undefined) return undefined;
    const where = `${request.method} (${isOwn ? `request ${this.counts.requests}` : 'of a view'})`;
    const start = () => this.#start(fault, request, where);
    return fault.isAfter ? { after: start } : { before: start };
  }

  #canStrike(fault: Fault, request: Request, isOwn: boolean): boolean {
    if (kindOf(fault).needs === 'command') return this.#hooks.hasCommand();
    // No proxy limits a request as small as the Status of a new connection.
    return fault.name !== 'http413' || (isOwn && isWrite(request));
  }

  #isDue({ position }: Fault, isOwn: boolean, isOwnWrite: boolean): boolean {
    if (this.#phase === 'over') return true;
    if (position.among === 'overlap') return false;
    if (position.among === 'next') {
      return this.log.length > 0 && this.#requestsSinceFault > position.skips;
    }
    const among = this.#rehearsed.writes === 0 ? 'requests' : position.among;
    const index = Math.round(position.fraction * (this.#rehearsed[among] - 1));
    return (among === 'writes' ? isOwnWrite : isOwn) && this.counts[among] > index;
  }

  /** Resolves once the fault releases the request. */
  async #start(fault: Fault, request: Request, where: string): Promise<void> {
    const at = this.#pending.indexOf(fault);
    if (at < 0 || this.#active !== undefined) return;
    const next = this.#pending[at + 1];
    const overlapping = next?.position.among === 'overlap' ? next : undefined;
    this.#pending.splice(at, overlapping === undefined ? 1 : 2);
    this.log.push(`${fault.id} ${fault.name} ${fault.isAfter ? 'after' : 'before'} ${where}`);
    await new Promise<void>((release) => {
      const first = this.#hooks.inject(fault, request, release).finally(release);
      const second = overlapping && this.#overlap(overlapping, request, fault.ms);
      this.#active = Promise.all([first, second]).finally(() => {
        this.#active = undefined;
        this.#requestsSinceFault = 0;
      });
    });
  }

  async #overlap(fault: Fault, request: Request, otherMs: number): Promise<void> {
    await sleep(Math.min(OVERLAP_MS, otherMs / 2));
    const hasCaller = this.#phase === 'acting' && this.#canStrike(fault, request, true);
    if (kindOf(fault).scope === 'caller' && !hasCaller) return;
    this.log.push(`${fault.id} ${fault.name} during it`);
    await this.#hooks.inject(fault, request, () => {});
  }
}

export function isWrite({ method, body }: Request): boolean {
  if (method !== 'Txn') return WRITE_METHODS.includes(method);
  const { success } = TxnRequest.decode(body.subarray(GRPC_PREFIX_BYTES));
  return success.some(({ request }) => request?.$case !== 'requestRange');
}

import { idToHex } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { MemberSnapshot, Position, Probe } from '../rules/observations.ts';
import { LagMeter } from './lag-meter.ts';

const STATUS_TIMEOUT_MS = 3_000;
/** Longer than an election, and than a read on a disk that takes several hundred milliseconds per sync. */
const READ_TIMEOUT_MS = 4_000;
/** Probes older than this are dropped, except for the newest few. */
const KEEP_MS = 60_000;
const MIN_KEPT = 8;
const MAX_KEPT = 40;

interface Timed<T> {
  /** null after a denial or a failure. */
  response: T | null;
  outcome: Probe['read'];
  ms: number;
}

/** Probes each address for progress and latency, and keeps the recent results. It writes nothing. */
export class ProbeHistory {
  readonly #etcd: Pick<EtcdConnection, 'status' | 'confirmQuorum'>;
  readonly #clock: Clock;
  /** By URL. */
  readonly #probes = new Map<string, Probe[]>();
  /** By member ID. */
  readonly #reads = new Map<string, number>();

  constructor(etcd: Pick<EtcdConnection, 'status' | 'confirmQuorum'>, clock: Clock) {
    this.#etcd = etcd;
    this.#clock = clock;
  }

  /** Returns the probes at the member's address, except those that reached another member. */
  of({ url, id }: MemberSnapshot): Probe[] {
    const probes = this.#probes.get(url) ?? [];
    return probes.filter(
      ({ position }) => position === null || id === null || position.memberId === id,
    );
  }

  hasTried(url: string): boolean {
    return this.#probes.has(url);
  }

  /** Returns the number of reads that were sent to a member, which its metrics also count. */
  readsOf(memberId: string): number {
    return this.#reads.get(memberId) ?? 0;
  }

  /** Resolves with false if a request timed out. */
  async probe({ url, id }: MemberSnapshot, signal: AbortSignal): Promise<boolean> {
    const startedAtMs = this.#clock.nowMs();
    const lag = new LagMeter(this.#clock);
    const wasConnected = this.#probes.get(url)?.at(-1)?.hasResponded === true;
    const status = () =>
      this.#timed(this.#etcd.status(url, { timeoutMs: STATUS_TIMEOUT_MS, signal }));
    const before = await status();
    const hasResponded = before.outcome === 'served';
    let [read, after]: [Timed<unknown>, Timed<StatusResponse>] = [before, before];
    if (hasResponded) {
      if (id !== null) this.#reads.set(id, this.readsOf(id) + 1);
      const limits = { timeoutMs: READ_TIMEOUT_MS, requireLeader: true, signal };
      read = await this.#timed(this.#etcd.confirmQuorum(limits, url));
      after = await status();
    }
    const msOf = ({ outcome, ms }: Timed<unknown>) => (outcome === 'served' ? ms : null);
    this.#add(url, {
      startedAtMs,
      endedAtMs: this.#clock.nowMs(),
      statusMs: [wasConnected ? msOf(before) : null, msOf(after)],
      hasResponded,
      read: read.outcome,
      readMs: read.ms,
      position: isSameMember(before.response, after.response) ? positionOf(after.response) : null,
      lagMs: lag.stop(),
    });
    return read.outcome !== 'timeout';
  }

  async #timed<T>(request: Promise<T>): Promise<Timed<T>> {
    const startedAtMs = this.#clock.nowMs();
    const result = await request.then(
      (response) => ({ response, outcome: 'served' as const }),
      (error: unknown) => ({ response: null, outcome: outcomeOf(error) }),
    );
    return { ...result, ms: this.#clock.nowMs() - startedAtMs };
  }

  #add(url: string, probe: Probe): void {
    const all = [...(this.#probes.get(url) ?? []), probe].slice(-MAX_KEPT);
    const isKept = ({ endedAtMs }: Probe, i: number) =>
      i >= all.length - MIN_KEPT || probe.endedAtMs - endedAtMs < KEEP_MS;
    this.#probes.set(url, all.filter(isKept));
  }
}

/** etcd checks permissions only after it has confirmed the read index, so a denial also proves progress. */
function outcomeOf(error: unknown): Probe['read'] {
  const code = error instanceof RemoteError ? error.code : null;
  if (code === 'PermissionDenied' || code === 'Unauthenticated') return 'served';
  return code === 'Timeout' ? 'timeout' : 'other';
}

/** A proxy may send each request to another member. */
function isSameMember(a: StatusResponse | null, b: StatusResponse | null): b is StatusResponse {
  return b !== null && a?.header?.memberId === b.header?.memberId;
}

function positionOf(status: StatusResponse): Position {
  return {
    memberId: idToHex(status.header?.memberId ?? 0n),
    leaderId: status.leader === 0n ? null : idToHex(status.leader),
    term: status.raftTerm,
    commitIndex: status.raftIndex,
    appliedIndex: status.raftAppliedIndex,
    revision: status.header?.revision ?? 0,
  };
}

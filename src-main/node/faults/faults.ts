import type { Clock } from '#base/clock.ts';
import {
  DiskError,
  type DiskFault,
  FaultChange,
  FaultMode,
  FaultSet,
  LinkFault,
} from '#proto/raftdeck/inspect.ts';

/** Larger values are rejected as mistakes, because they would make the member unreachable. */
export const MAX_DELAY_MS = 60_000;
export const MAX_DURATION_MS = 3_600_000;
export const MAX_LINKS = 64;

const NO_DISK_FAULT: DiskFault = { syncDelayMs: 0, error: DiskError.NONE };

/** One field of a `FaultSet` that is not zero. */
interface Fault {
  /** 0 for a fault of the disk or the responses. */
  peer: bigint;
  field: string;
  value: number | boolean;
  /** Infinite if the fault has no time limit. */
  endsAtMs: number;
}

/**
 * The active faults on one member's links, disk and responses. They are injected through io.ts and around the gRPC
 * services, so the rest of the node is unaware of them.
 */
export class Faults {
  readonly #clock: Clock;
  readonly #listeners = new Set<(change: FaultChange) => void>();
  /** The functions that release the held responses. */
  readonly #held = new Set<() => void>();
  /** Oldest first. Of two faults in one field, the later applies, and ends first. */
  #faults: readonly Fault[] = [];
  #links = new Map<bigint, LinkFault>();
  #disk = NO_DISK_FAULT;
  #responseDelayMs = 0;
  #cancelEnd: () => void = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns undefined if the link to this peer has no fault. */
  link(peer: bigint): LinkFault | undefined {
    return this.#links.get(peer);
  }

  get disk(): Readonly<DiskFault> {
    return this.#disk;
  }

  get delaysResponses(): boolean {
    return this.#responseDelayMs > 0;
  }

  /** Resolves after the response delay, or as soon as that has been removed. */
  holdResponse(): Promise<void> {
    if (!this.delaysResponses) return Promise.resolve();
    return new Promise((resolve) => {
      const release = (): void => {
        cancel();
        this.#held.delete(release);
        resolve();
      };
      const cancel = this.#clock.setTimer(this.#responseDelayMs, release);
      this.#held.add(release);
    });
  }

  /** Returns the active faults and their remaining durations. */
  get(): FaultSet {
    // At least 1, because 0 means no time limit.
    const left = (endsAtMs: number) => Math.max(1, Math.round(endsAtMs - this.#clock.nowMs()));
    const lastEnd = Math.max(...this.#faults.map(({ endsAtMs }) => endsAtMs));
    return FaultSet.fromPartial({
      links: [...this.#links.values()],
      disk: this.#disk,
      responseDelayMs: this.#responseDelayMs,
      durationMs: Number.isFinite(lastEnd) ? left(lastEnd) : 0,
      ends: applied(this.#faults)
        .filter(({ endsAtMs }) => Number.isFinite(endsAtMs))
        .map(({ peer, field, endsAtMs }) => ({ peer, field, remainingMs: left(endsAtMs) })),
    });
  }

  set(wanted: FaultSet): void {
    const endsAtMs = this.#clock.nowMs() + (wanted.durationMs || Number.POSITIVE_INFINITY);
    const named = faultsIn(wanted, endsAtMs);
    const isNamed = (fault: Fault) => named.some((other) => placeOf(other) === placeOf(fault));
    if (wanted.mode === FaultMode.REMOVE) {
      this.#apply(this.#faults.filter((fault) => !isNamed(fault)));
    } else if (wanted.mode === FaultMode.ADD) {
      const kept = this.#faults.filter((fault) => !isNamed(fault) || fault.endsAtMs > endsAtMs);
      const isNew = (fault: Fault) => !applied(kept).map(describe).includes(describe(fault));
      this.#apply([...kept, ...named.filter(isNew)]);
    } else this.#apply(named);
  }

  heal(): void {
    this.set(FaultSet.fromPartial({}));
  }

  /** Registers a listener for changes to the active faults. Returns a function that removes it. */
  onChange(listener: (change: FaultChange) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #apply(faults: readonly Fault[]): void {
    const [before, after] = [applied(this.#faults).map(describe), applied(faults).map(describe)];
    this.#faults = faults;
    const byPeer = Map.groupBy(faults, ({ peer }) => peer);
    const fieldsOf = (peer: bigint): Partial<LinkFault & DiskFault & FaultSet> =>
      Object.fromEntries(byPeer.get(peer)?.map(({ field, value }) => [field, value]) ?? []);
    const peers = [...byPeer.keys()].filter((peer) => peer !== 0n);
    this.#links = new Map(
      peers.map((peer) => [peer, LinkFault.fromPartial({ ...fieldsOf(peer), peer })]),
    );
    const { responseDelayMs = 0, ...disk } = fieldsOf(0n);
    this.#disk = { ...NO_DISK_FAULT, ...disk };
    this.#responseDelayMs = responseDelayMs;
    if (responseDelayMs === 0) for (const release of this.#held) release();
    this.#cancelEnd();
    const nextEnd = Math.min(...faults.map(({ endsAtMs }) => endsAtMs));
    if (Number.isFinite(nextEnd)) {
      this.#cancelEnd = this.#clock.setTimer(Math.max(0, nextEnd - this.#clock.nowMs()), () =>
        this.#apply(faults.filter(({ endsAtMs }) => endsAtMs > nextEnd)),
      );
    }
    if (before.length + after.length === 0) return;
    for (const listener of this.#listeners) listener(changeOf(before, after));
  }
}

function faultsIn({ links, disk, responseDelayMs }: FaultSet, endsAtMs: number): Fault[] {
  return [...links, { peer: 0n, ...disk, responseDelayMs }].flatMap(({ peer, ...fields }) =>
    Object.entries(fields).flatMap(([field, value]) =>
      value ? { peer, field, value, endsAtMs } : [],
    ),
  );
}

/** Returns the last fault in each field. */
function applied(faults: readonly Fault[]): Fault[] {
  return [...new Map(faults.map((fault) => [placeOf(fault), fault])).values()];
}

function placeOf({ peer, field }: Fault): string {
  return `${peer} ${field}`;
}

function describe(fault: Fault): string {
  return `${placeOf(fault)} ${fault.value}`;
}

function changeOf(before: readonly string[], after: readonly string[]): FaultChange {
  if (after.length === 0) return FaultChange.HEALED;
  if (after.some((fault) => !before.includes(fault))) return FaultChange.INJECTED;
  return after.length < before.length ? FaultChange.REDUCED : FaultChange.UNSPECIFIED;
}

/** Returns an error message if the faults are invalid. */
export function refusalOfFaults(faults: FaultSet): string | undefined {
  const { links, disk, responseDelayMs, durationMs } = faults;
  if (links.length > MAX_LINKS) return `at most ${MAX_LINKS} links`;
  if (new Set(links.map(({ peer }) => peer)).size < links.length) return 'a link is listed twice';
  if (links.some(({ peer }) => peer === 0n)) return 'a link must name the member at its other end';
  const delays = [...links.map(({ delayMs }) => delayMs), disk?.syncDelayMs ?? 0, responseDelayMs];
  if (delays.some((ms) => ms > MAX_DELAY_MS)) return `at most ${MAX_DELAY_MS} ms of delay`;
  if (links.some(({ lossPerMille }) => lossPerMille > 1_000)) {
    return 'the loss must be at most 1000 per mille';
  }
  if (durationMs > MAX_DURATION_MS) return `at most ${MAX_DURATION_MS} ms`;
  const errors: (number | undefined)[] = [DiskError.NONE, DiskError.FULL, DiskError.BROKEN];
  if (!errors.includes(disk?.error ?? DiskError.NONE)) return 'unknown disk error';
  return undefined;
}

/** Returns true for the set that heals a member. */
export function isEmpty({ mode, links, disk, responseDelayMs }: FaultSet): boolean {
  return (
    mode === FaultMode.REPLACE && links.length === 0 && disk === undefined && responseDelayMs === 0
  );
}

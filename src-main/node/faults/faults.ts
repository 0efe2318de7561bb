import type { Clock } from '#base/clock.ts';
import {
  DiskError,
  type DiskFault,
  FaultChange,
  FaultSet,
  type LinkFault,
} from '#proto/raftdeck/inspect.ts';

/** Larger values are rejected as mistakes, because they would make the member unreachable. */
export const MAX_DELAY_MS = 60_000;
export const MAX_DURATION_MS = 3_600_000;
export const MAX_LINKS = 64;

const NO_DISK_FAULT: DiskFault = { syncDelayMs: 0, error: DiskError.NONE };

/**
 * The active faults on one member's links, disk and responses. They are injected through io.ts and around the gRPC
 * services, so the rest of the node is unaware of them.
 */
export class Faults {
  readonly #clock: Clock;
  readonly #listeners = new Set<(change: FaultChange) => void>();
  /** The functions that release the held responses. */
  readonly #held = new Set<() => void>();
  #links = new Map<bigint, LinkFault>();
  #disk = NO_DISK_FAULT;
  #responseDelayMs = 0;
  #endsAtMs: number | undefined;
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

  /** Returns the active faults and their remaining duration. */
  get(): FaultSet {
    const left = this.#endsAtMs === undefined ? 0 : this.#endsAtMs - this.#clock.nowMs();
    return {
      links: [...this.#links.values()],
      disk: this.#disk,
      responseDelayMs: this.#responseDelayMs,
      // At least 1, because 0 means no time limit.
      durationMs: this.#endsAtMs === undefined ? 0 : Math.max(1, Math.round(left)),
    };
  }

  /** Replaces all active faults. */
  set({ links, disk, responseDelayMs, durationMs }: FaultSet): void {
    const before = this.#describe();
    this.#cancelEnd();
    this.#cancelEnd = () => {};
    this.#endsAtMs = undefined;
    this.#links = new Map(links.map((link) => [link.peer, link]));
    this.#disk = disk ?? NO_DISK_FAULT;
    this.#responseDelayMs = responseDelayMs;
    if (responseDelayMs === 0) for (const release of this.#held) release();
    if (durationMs > 0) {
      this.#endsAtMs = this.#clock.nowMs() + durationMs;
      this.#cancelEnd = this.#clock.setTimer(durationMs, () => this.heal());
    }
    const after = this.#describe();
    if (before.length + after.length === 0) return;
    for (const listener of this.#listeners) listener(changeOf(before, after));
  }

  heal(): void {
    this.set(FaultSet.fromPartial({}));
  }

  /** Registers a listener for changes to the active faults. Returns a function that removes it. */
  onChange(listener: (change: FaultChange) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Returns one string for each active fault, for comparison. */
  #describe(): string[] {
    const own = { peer: 'own', ...this.#disk, responseDelayMs: this.#responseDelayMs };
    return [...this.#links.values(), own].flatMap(({ peer, ...settings }) =>
      Object.entries(settings).flatMap(([name, value]) =>
        value ? `${peer} ${name} ${value}` : [],
      ),
    );
  }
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
export function isEmpty({ links, disk, responseDelayMs }: FaultSet): boolean {
  return links.length === 0 && disk === undefined && responseDelayMs === 0;
}

import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import { termPattern } from '#common/changes/field-term.ts';
import { clientText } from '#common/clients/wording.ts';
import { leaseIdMatcher } from '#contract/leases/lease-id.ts';
import type { Contender, Lock, LockList } from '#contract/leases/locks.ts';
import { compareBytes, displayBytes, typedBytes } from '#lib/bytes.ts';
import { typedWords } from '#lib/text/search-words.ts';
import { estimateEnd, signedSeconds } from '../countdown.ts';
import type { LeaseClock } from '../lease-clock.svelte.ts';
import type { ShownState } from '../lease-item.ts';

export interface LockItem extends Lock {
  /** The name as display text. */
  id: string;
  /** When the holder's lease expires, on the local clock; null without a lease. */
  endMs: number | null;
}

/** A lease's place in the queue of a lock; 0 for the holder. */
export interface LockRole {
  lock: LockItem;
  position: number;
}

/** A name is looked up after typing has stopped for this long. */
const LOOKUP_DELAY_MS = 250;

/** The locks and elections of one cluster. */
export class LocksModel extends ClusterModel {
  readonly #task = new Task<'leases.locks'>();
  /** Finds the locks with the typed name, long before `#task` has read all leases. */
  readonly #lookup = new Task<'leases.locks'>();
  /** Null until the first update. */
  readonly list = $derived(this.#task.latest);
  items = $state.raw<readonly LockItem[]>([]);
  /** The names that may be service registries. */
  possible = $state.raw<readonly LockItem[]>([]);
  readonly problem = $derived(this.#task.error ?? this.#lookup.error);
  query = $state('');
  chosenId = $state<string | null>(null);
  /**
   * The start of the names to look up: the first word of the query. A slash alone would make etcd count most of its keys.
   * A chosen name that may be a registry takes precedence, because the list of all locks reads those rarely.
   */
  readonly prefix: string = $derived.by(() => {
    const word = typedWords(this.query).find((one) => one !== '/') ?? '';
    const chosen = this.visiblePossible.find(({ id }) => id === this.chosenId);
    return chosen !== undefined && !(word !== '' && chosen.id.startsWith(word)) ? chosen.id : word;
  });
  readonly #converted = new WeakMap<LockList, LockItem[]>();
  readonly #clock: LeaseClock;
  readonly #nowMs: () => number;

  constructor(client: ContractClient, clusterId: string, clock: LeaseClock, nowMs = Date.now) {
    super(client, clusterId);
    this.#clock = clock;
    this.#nowMs = nowMs;
  }

  /** The locks that have every word of the query in their name, or in a contender's client, value, lease or other key. */
  readonly visible: readonly LockItem[] = $derived(this.#filter(this.items));
  readonly visiblePossible: readonly LockItem[] = $derived(this.#filter(this.possible));

  /** Null if the chosen lock has been released by everyone. Another lock must not take its place under the pointer. */
  readonly chosen: LockItem | null = $derived(
    [...this.items, ...this.possible].find(({ id }) => id === this.chosenId) ?? null,
  );

  readonly isChosenVisible: boolean = $derived(
    [...this.visible, ...this.visiblePossible].some(({ id }) => id === this.chosenId),
  );

  /** By lease ID. A lease that contends for several locks is listed with one that it holds, if any. */
  readonly roles: ReadonlyMap<string, LockRole> = $derived.by(() => {
    const roles = new Map<string, LockRole>();
    for (const lock of this.items) {
      for (const [position, { lease, isForeign }] of [lock.holder, ...lock.waiters].entries()) {
        if (lease === null || isForeign || roles.get(lease)?.position === 0) continue;
        roles.set(lease, { lock, position });
      }
    }
    return roles;
  });

  /** Streams updates until `stop`. Call it again after an error. */
  followLocks(): void {
    const input = { clusterId: this.clusterId, acceptsReadable: true };
    this.#task.follow(this.client, 'leases.locks', input, {
      onLatest: () => this.#update(),
    });
  }

  /** Adds the locks whose names start with `prefix`, until the returned function is called. They stay until the next result. */
  lookUp(prefix: string): () => void {
    let isFirst = true;
    const onLatest = (): void => {
      const wasListed = this.chosen !== null;
      this.#update();
      // A lock that only the previous lookup had found has not been released.
      if (isFirst && wasListed && this.chosen === null) this.chooseFirst();
      isFirst = false;
    };
    if (prefix === '') {
      this.#lookup.reset();
      onLatest();
      return () => {};
    }
    const input = { clusterId: this.clusterId, prefix: typedBytes(prefix) };
    const start = () => this.#lookup.follow(this.client, 'leases.locks', input, { onLatest });
    const timer = setTimeout(start, LOOKUP_DELAY_MS);
    return () => {
      clearTimeout(timer);
      this.#lookup.cancel();
    };
  }

  chooseFirst(): void {
    this.chosenId = this.visible[0]?.id ?? null;
  }

  stop(): void {
    this.#task.reset();
    this.#lookup.reset();
    this.items = [];
    this.possible = [];
  }

  /** Returns the time left on the holder's lease; null without a lease and in a snapshot, and negative if overdue. */
  leftMs({ endMs, lease }: LockItem): number | null {
    return endMs === null || lease === null ? null : this.#clock.leftMs(endMs, lease);
  }

  stateOf({ leaseState = 'unobserved' }: LockItem): ShownState {
    return this.#clock.shownState(leaseState);
  }

  #filter(locks: readonly LockItem[]): readonly LockItem[] {
    const words = typedWords(this.query);
    return words.reduce((items, word) => items.filter(matcherOf(word)), locks);
  }

  /** Merges the latest results of both streams. For a possible lock, the lookup is the more recent one. */
  #update(): void {
    const before = new Map([...this.items, ...this.possible].map((item) => [item.id, item.endMs]));
    const merged = new Map<string, LockItem>();
    for (const list of [this.#lookup.latest, this.list]) {
      for (const item of list === null ? [] : this.#itemsOf(list, before)) {
        if (!item.isPossible || !merged.has(item.id)) merged.set(item.id, item);
      }
    }
    const sorted = [...merged.values()].sort((a, b) => compareBytes(a.name, b.name));
    this.items = sorted.filter(({ isPossible }) => !isPossible);
    this.possible = sorted.filter(({ isPossible }) => isPossible);
    if (this.chosenId === null) this.chooseFirst();
  }

  /** Converts a result only once, because its times refer to its arrival. `before` has the earlier expiry times. */
  #itemsOf(list: LockList, before: ReadonlyMap<string, number | null>): LockItem[] {
    const nowMs = this.#nowMs();
    return this.#converted.getOrInsertComputed(list, () =>
      [...list.locks, ...(list.possible ?? [])].map((lock) => {
        const id = displayBytes(lock.name);
        const { lease } = lock;
        const endMs =
          lease === null ? null : estimateEnd(before.get(id) ?? null, signedSeconds(lease), nowMs);
        return { ...lock, id, endMs };
      }),
    );
  }
}

function matcherOf(word: string): (lock: LockItem) => boolean {
  const matchesId = leaseIdMatcher(word.toLowerCase());
  const pattern = termPattern(word);
  const hasWord = (text: string) => pattern.test(text);
  const matches = ({ value, lease, otherKey, client }: Contender) =>
    hasWord(value.text) ||
    (client !== undefined && hasWord(clientText(client))) ||
    (lease !== null && matchesId(lease)) ||
    (otherKey !== null && hasWord(displayBytes(otherKey)));
  return ({ id, holder, waiters }) => hasWord(id) || [holder, ...waiters].some(matches);
}

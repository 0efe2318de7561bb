import type { Clock } from '#base/clock.ts';
import { EntryType } from '#proto/raftdeck/raft.ts';
import type { CatchUpState } from '../api/backend.ts';
import type { RequestKind } from '../apply/types.ts';
import type { RaftRestore } from '../raft/types.ts';
import { decodeEntry } from './group/entry-codec.ts';

/** How long a member looks for a leader after its start before it serves stale reads. */
const LEADER_SEARCH_MS = 1_000;
const RETRY_MS = 50;
/** Entry 1 is the configuration that a founding member writes itself; later entries come from a leader. */
const FIRST_REPLICATED_INDEX = 2;

/** Requests that can remove a permission. A granted permission replaces the previous one for its range. */
const RESTRICTING: ReadonlySet<RequestKind | undefined> = new Set([
  'authEnable',
  'userDelete',
  'userChangePassword',
  'userRevokeRole',
  'roleDelete',
  'roleGrantPermission',
  'roleRevokePermission',
] as const);

export interface CatchUpDeps {
  clock: Clock;
  restore: RaftRestore;
  state: { readonly appliedIndex: number };
  leader(): bigint;
  linearizableRead(): Promise<void>;
}

/** Tracks whether this run of the member has passed a read barrier, and what it may serve until then. */
export class CatchUp implements CatchUpState {
  isDone = false;
  readonly #deps: CatchUpDeps;
  /** Stale reads are served only from a state that includes this entry. */
  readonly #minimumIndex: number;
  #searching: Promise<void> | undefined;
  #cancelSearch: () => void = () => {};
  #isStopped = false;

  constructor(deps: CatchUpDeps) {
    this.#deps = deps;
    this.#minimumIndex = minimumIndexOf(deps.restore);
  }

  /** Resolves once the member has caught up or is stopped. */
  async run(): Promise<void> {
    const { clock } = this.#deps;
    this.#searching = new Promise((resolve) => {
      this.#cancelSearch = clock.setTimer(LEADER_SEARCH_MS, () => {
        this.#searching = undefined;
        resolve();
      });
    });
    while (!this.isDone && !this.#isStopped) {
      await this.#wait().catch(() => new Promise<void>((next) => clock.setTimer(RETRY_MS, next)));
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelSearch();
  }

  async waitOrAcceptStale(): Promise<void> {
    if (this.isDone || this.#mayServeStale) return;
    const caughtUp = this.#wait().catch((error: unknown) => {
      if (!this.#mayServeStale) throw error;
    });
    await Promise.race([caughtUp, this.#searching]);
    if (!this.#mayServeStale) await caughtUp;
  }

  async #wait(): Promise<void> {
    await this.#deps.linearizableRead();
    this.isDone = true;
  }

  get #mayServeStale(): boolean {
    const { leader, state } = this.#deps;
    const hasNoLeader = this.#searching === undefined && leader() === 0n;
    return hasNoLeader && state.appliedIndex >= this.#minimumIndex;
  }
}

/**
 * Returns the last log entry that stale reads must not ignore. The commit index is not synced to disk, so a later entry
 * may have been in effect before a crash, and a restart must not restore a permission that it revoked.
 */
function minimumIndexOf({ entries, snapshot, hardState: { commit } }: RaftRestore): number {
  // A member that starts empty has no earlier state to fall back on.
  if ((entries.at(-1) ?? snapshot).index < FIRST_REPLICATED_INDEX) return Number.POSITIVE_INFINITY;
  const restriction = entries.findLast(
    ({ index, type, data }) =>
      index > commit &&
      type === EntryType.NORMAL &&
      data.length > 0 &&
      RESTRICTING.has(decodeEntry(data).request?.$case),
  );
  return Math.max(FIRST_REPLICATED_INDEX, restriction?.index ?? commit);
}

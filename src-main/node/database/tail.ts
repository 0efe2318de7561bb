import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { type Change, KvState } from '../mvcc/kv-state.ts';
import type { Watcher, WatchHub, WatchSink, WatchSpec } from '../mvcc/types.ts';
import { ReplayingWatchHub } from '../mvcc/watch-hub.ts';
import {
  isDelete,
  previousMain,
  previousSub,
  revisionKey,
  revisionMain,
  revisionUserKey,
  versionOf,
} from '../storage/schema/revisions.ts';
import type { Connections } from './connections.ts';
import { LoadedCounts } from './loaded-counts.ts';
import { LoadedRows } from './loaded-rows.ts';
import { type LogPage, type ReplacedVersions, readPage, readReplaced } from './log-pages.ts';
import type { Outage } from './outage.ts';
import type { Seen } from './seen.ts';
import type { Settings } from './settings.ts';
import { nameOf } from './wants.ts';

/** How often the log is looked at while somebody watches: what other nodes write is seen this late at most. */
const POLL_MS = 20;
const RETRY_MS = 200;

/** Thrown where a replay needs a page that is not there. */
class PageMissing extends Error {
  readonly from: number;

  constructor(from: number) {
    super('this part of the log has to be read');
    this.from = from;
  }
}

/** The page of the log that watchers who are behind read at the moment. */
class PageRows extends LoadedRows {
  first = 0;
  last = -1;

  /** `upTo`: the rest is handed out live. */
  show({ first, last, events }: LogPage, replaced: ReplacedVersions, upTo: number): void {
    this.clear();
    this.first = first;
    this.last = Math.min(last, upTo);
    // Events name what they have replaced, so they come last where a version is both.
    for (const { place, row } of [...replaced.values(), ...events]) {
      if (revisionMain(place) <= upTo) this.learn('revisions', place, row);
    }
  }

  override range(
    ...[table, bounds]: Parameters<LoadedRows['range']>
  ): ReturnType<LoadedRows['range']> {
    const from = bounds.gte === undefined ? 0 : revisionMain(Buffer.from(bounds.gte));
    if (from < this.first || from > this.last) throw new PageMissing(from);
    return super.range(table, bounds);
  }

  /** What is compacted has no version any more. */
  override get(table: Parameters<LoadedRows['get']>[0], key: Uint8Array): Buffer | undefined {
    return this.find(table, key) ?? undefined;
  }
}

/** How far the watchers of this node have got. */
class TailState extends KvState {
  readonly page: PageRows;

  constructor() {
    const page = new PageRows();
    const never = () => {};
    const past = () => {
      throw new Error('watchers read the log alone');
    };
    const operations = { put: 0, delete: 0, range: 0, txn: 0 };
    super(page, never, never, { counts: new LoadedCounts(page), operations, past });
    this.page = page;
  }

  override get replayableTo(): number {
    return Math.min(this.page.last, this.revision);
  }

  /** Versions come with their values here. */
  override versionOf(row: Buffer): Buffer {
    return row;
  }
}

export interface TailDeps {
  connections: Connections;
  seen: Seen;
  settings: Settings;
  clock: Clock;
  logger: Logger;
  outage: Outage;
}

/**
 * Follows the log, and hands to the watchers of this node what every node has written: each revision once, and in order.
 * While nobody watches it does not look.
 */
export class Tail implements WatchHub {
  readonly #deps: TailDeps;
  readonly #state = new TailState();
  readonly #hub: ReplayingWatchHub;
  /** Once somebody wants old values, all pages are read with them. */
  #wantsReplaced = false;
  #isRunning = false;
  #isStopped = false;
  #wake: () => void = () => {};
  #isWoken = false;
  /** Replays, one after the other. */
  #replays: Promise<void> = Promise.resolve();

  constructor(deps: TailDeps) {
    this.#deps = deps;
    this.#hub = new ReplayingWatchHub(this.#state, (task) => this.#replay(task));
  }

  get watcherCount(): number {
    return this.#hub.watcherCount;
  }

  /** From the next revision on, or from an old one. `seen` must know of every write that was answered by now. */
  watch(spec: WatchSpec, sink: WatchSink): Watcher {
    const { seen } = this.#deps;
    this.#wantsReplaced ||= spec.prevKv;
    this.#state.compactRevision = seen.compacted;
    // Nobody has missed what came while nobody watched.
    if (!this.#isRunning) this.#jump(seen.revision);
    const startRevision = spec.startRevision > 0 ? spec.startRevision : seen.revision + 1;
    const watcher = this.#hub.watch({ ...spec, startRevision }, sink);
    if (!this.#isRunning) void this.#run();
    return watcher;
  }

  /** There may be something new. */
  wake(): void {
    this.#isWoken = true;
    this.#wake();
  }

  stop(): void {
    this.#isStopped = true;
    this.#wake();
  }

  #jump(revision: number): void {
    this.#state.revision = revision;
    this.#hub.publish(revision, []);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#hub.watcherCount > 0 && !this.#isStopped) {
      let pauseMs = POLL_MS;
      try {
        this.#isWoken = false;
        if (await this.#follow()) continue;
      } catch (error) {
        this.#deps.outage.failed(error);
        pauseMs = RETRY_MS;
      }
      if (!this.#isWoken) await this.#pause(pauseMs);
    }
    this.#isRunning = false;
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#deps.clock.setTimer(ms, resolve);
      this.#wake = () => {
        cancel();
        resolve();
      };
    });
  }

  /** Who may see these changes is known here once they are handed out: another node may have taken a right away. */
  async #read(from: number): Promise<LogPage | undefined> {
    const { connections, settings, seen } = this.#deps;
    const page = await readPage(connections, from);
    if (page !== undefined) seen.follow(page.turn, page.last, page.lastBatch);
    while (page !== undefined && !settings.areOf(page.settings)) {
      await settings.refresh(connections);
    }
    return page;
  }

  /** One page; false if there was none. */
  async #follow(): Promise<boolean> {
    const { connections } = this.#deps;
    const next = this.#state.revision + 1;
    const page = await this.#read(next);
    if (page === undefined) return false;
    if (page.first > next) {
      this.#skip(page.first - 1);
      return true;
    }
    let replaced: ReplacedVersions | undefined;
    // Somebody may begin to want them while the page is read.
    while (this.#wantsReplaced && replaced === undefined) {
      replaced = await readReplaced(connections, page.events);
    }
    this.#publish(page, replaced ?? new Map());
    return true;
  }

  /** This node was away until the log was compacted: its watchers are told, or read what is left. */
  #skip(revision: number): void {
    this.#deps.logger.warn('the log was compacted before it was read here', { revision });
    this.#state.compactRevision = Math.max(this.#deps.seen.compacted, revision);
    this.#state.revision = revision;
    this.#hub.reload();
  }

  #publish({ last, events }: LogPage, replaced: ReplacedVersions): void {
    let changes: Change[] = [];
    for (const [i, { place, row }] of events.entries()) {
      const revision = revisionMain(place);
      changes.push(changeOf(row, replaced));
      const next = events[i + 1];
      if (next !== undefined && revisionMain(next.place) === revision) continue;
      this.#state.revision = revision;
      this.#hub.publish(revision, changes);
      changes = [];
    }
    if (this.#state.revision < last) this.#jump(last);
  }

  /** Runs a step of the hub. If it needs another page of the log, it runs again with that. */
  #replay(task: () => void): void {
    this.#replays = this.#replays.then(async () => {
      while (!this.#isStopped) {
        try {
          await new Promise((resolve) => setImmediate(resolve));
          task();
          return;
        } catch (error) {
          if (!(error instanceof PageMissing)) throw error;
          await this.#turnTo(error.from);
        }
      }
    });
  }

  async #turnTo(from: number): Promise<void> {
    const { connections, outage, clock } = this.#deps;
    const state = this.#state;
    // Not of later: what is written while the page is read may be missing in it.
    const last = state.revision;
    try {
      // Nothing is there of a revision that was imported.
      const page = (await this.#read(from)) ?? {
        first: from,
        last,
        turn: 0,
        lastBatch: '',
        events: [],
        settings: 0,
      };
      if (page.first > from) state.compactRevision = Math.max(state.compactRevision, page.first);
      else state.page.show(page, await readReplaced(connections, page.events), state.revision);
    } catch (error) {
      outage.failed(error);
      await new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
    }
  }
}

function changeOf(row: Buffer, replaced: ReplacedVersions): Change {
  const before = previousMain(row) > 0 && revisionKey(previousMain(row), previousSub(row));
  const previous = before ? replaced.get(nameOf(before))?.row : undefined;
  return {
    key: revisionUserKey(row),
    version: isDelete(row) ? undefined : versionOf(row),
    previous: previous && versionOf(previous),
  };
}

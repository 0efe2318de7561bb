import { nameOf } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { Logger } from '#base/logger.ts';
import { type Change, KvState } from '../../mvcc/kv-state.ts';
import type { Watcher, WatchHub, WatchSink, WatchSpec } from '../../mvcc/types.ts';
import { ReplayingWatchHub } from '../../mvcc/watch-hub.ts';
import {
  isDelete,
  previousMain,
  previousSub,
  revisionKey,
  revisionMain,
  revisionUserKey,
  versionOf,
} from '../../storage/schema/revisions.ts';
import type { Connections } from '../connections.ts';
import type { HeadTracker } from '../head-tracker.ts';
import { LoadedCounts } from '../load/loaded-counts.ts';
import { LoadedRows } from '../load/loaded-rows.ts';
import type { Outage } from '../outage.ts';
import type { Settings } from '../settings.ts';
import { readShardedPage } from '../sharded/event-log.ts';
import type { Shards } from '../sharded/shards.ts';
import { type LogPage, type ReplacedVersions, readPage, readReplaced } from './log-pages.ts';

/** The polling interval while there are watchers. It bounds the delay of events that other nodes write. */
const POLL_MS = 20;
const RETRY_MS = 200;

/** Thrown when a replay needs a page that is not loaded. */
class PageMissing extends Error {
  readonly from: number;

  constructor(from: number) {
    super('this page of the log must be loaded');
    this.from = from;
  }
}

/** The log page that lagging watchers are currently reading. */
class PageRows extends LoadedRows {
  first = 0;
  last = -1;

  /** Replaces the page. Revisions after `upTo` are omitted, because they are delivered live. */
  show({ first, last, events }: LogPage, replaced: ReplacedVersions, upTo: number): void {
    this.clear();
    this.first = first;
    this.last = Math.min(last, upTo);
    // If a version is in both lists, the event must win, because only it refers to its predecessor.
    for (const { eventKey, row } of [...replaced.values(), ...events]) {
      if (revisionMain(eventKey) <= upTo) this.learn('revisions', eventKey, row);
    }
  }

  override range(
    ...[table, bounds]: Parameters<LoadedRows['range']>
  ): ReturnType<LoadedRows['range']> {
    const from = bounds.gte === undefined ? 0 : revisionMain(Buffer.from(bounds.gte));
    if (from < this.first || from > this.last) throw new PageMissing(from);
    return super.range(table, bounds);
  }

  /** Returns undefined for a compacted version. */
  override get(table: Parameters<LoadedRows['get']>[0], key: Uint8Array): Buffer | undefined {
    return this.find(table, key) ?? undefined;
  }
}

/** The state that the watch hub reads: the last published revision and the current page. */
class TailState extends KvState {
  readonly page: PageRows;

  constructor() {
    const page = new PageRows();
    const never = () => {};
    const past = () => {
      throw new Error('watchers can only read the log');
    };
    const operations = { put: 0, delete: 0, range: 0, txn: 0 };
    super(page, never, never, { counts: new LoadedCounts(page), operations, past });
    this.page = page;
  }

  override get replayableTo(): number {
    return Math.min(this.page.last, this.revision);
  }

  /** Versions in the log already include their values. */
  override versionOf(row: Buffer): Buffer {
    return row;
  }
}

export interface TailDeps {
  connections: Connections;
  shards: Shards | undefined;
  tracker: HeadTracker;
  settings: Settings;
  clock: Clock;
  logger: Logger;
  outage: Outage;
}

/**
 * Polls the log and delivers every node's writes to this node's watchers, in order and exactly once. It polls only
 * while there are watchers.
 */
export class Tail implements WatchHub {
  readonly #deps: TailDeps;
  readonly #state = new TailState();
  readonly #hub: ReplayingWatchHub;
  /** Once any watcher requests previous values, they are loaded for all pages. */
  #wantsReplaced = false;
  #isRunning = false;
  #isStopped = false;
  #wake: () => void = () => {};
  #isWoken = false;
  /** Runs replays sequentially. */
  #replays: Promise<void> = Promise.resolve();

  constructor(deps: TailDeps) {
    this.#deps = deps;
    this.#hub = new ReplayingWatchHub(this.#state, (task) => this.#replay(task));
  }

  get slowWatcherCount(): number {
    return this.#hub.slowWatcherCount;
  }

  get watcherCount(): number {
    return this.#hub.watcherCount;
  }

  /**
   * Starts a watch at the next revision or a past one. The observed head must include every write acknowledged so far.
   */
  watch(spec: WatchSpec, sink: WatchSink): Watcher {
    const { tracker } = this.#deps;
    this.#wantsReplaced ||= spec.prevKv;
    this.#state.compactRevision = tracker.compacted;
    // There were no watchers, so earlier revisions can be skipped.
    if (!this.#isRunning) this.#jump(tracker.revision);
    const startRevision = spec.startRevision > 0 ? spec.startRevision : tracker.revision + 1;
    const watcher = this.#hub.watch({ ...spec, startRevision }, sink);
    if (!this.#isRunning) void this.#run();
    return watcher;
  }

  /** Polls immediately. */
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

  /** Reads a page and refreshes the permissions before it is delivered, because another node may have revoked one. */
  async #read(from: number): Promise<LogPage | undefined> {
    const { connections, shards, settings, tracker } = this.#deps;
    const page = await connections.session((session) =>
      shards === undefined ? readPage(session, from) : readShardedPage(session, shards, from),
    );
    if (page !== undefined) tracker.follow(page.sequence, page.last, page.lastBatch);
    while (page !== undefined && !settings.includes(page.settings)) {
      await settings.refresh(connections);
    }
    return page;
  }

  #readReplaced({ events }: LogPage): Promise<ReplacedVersions> {
    const { connections, shards } = this.#deps;
    return readReplaced(connections, events, shards !== undefined);
  }

  /** Publishes one page. Returns false if there was none. */
  async #follow(): Promise<boolean> {
    const next = this.#state.revision + 1;
    const page = await this.#read(next);
    if (page === undefined) return false;
    if (page.first > next) {
      this.#skip(page.first - 1);
      return true;
    }
    let replaced: ReplacedVersions | undefined;
    // A watcher that needs previous values may start while the page is being read.
    while (this.#wantsReplaced && replaced === undefined) {
      replaced = await this.#readReplaced(page);
    }
    this.#publish(page, replaced ?? new Map());
    return true;
  }

  /**
   * Skips revisions that were compacted before this node read them. Its watchers are cancelled or replay what remains.
   */
  #skip(revision: number): void {
    this.#deps.logger.warn('the log was compacted before this node read it', { revision });
    this.#state.compactRevision = Math.max(this.#deps.tracker.compacted, revision);
    this.#state.revision = revision;
    this.#hub.reload();
  }

  #publish({ last, events }: LogPage, replaced: ReplacedVersions): void {
    let changes: Change[] = [];
    for (const [i, { eventKey, row }] of events.entries()) {
      const revision = revisionMain(eventKey);
      changes.push(changeOf(row, replaced));
      const next = events[i + 1];
      if (next !== undefined && revisionMain(next.eventKey) === revision) continue;
      this.#state.revision = revision;
      this.#hub.publish(revision, changes);
      changes = [];
    }
    if (this.#state.revision < last) this.#jump(last);
  }

  /** Runs a replay step of the hub. If the step needs another page, loads the page and runs the step again. */
  #replay(task: () => void): void {
    this.#replays = this.#replays.then(async () => {
      while (!this.#isStopped) {
        try {
          await new Promise((resolve) => setImmediate(resolve));
          task();
          return;
        } catch (error) {
          if (!(error instanceof PageMissing)) throw error;
          await this.#loadPage(error.from);
        }
      }
    });
  }

  async #loadPage(from: number): Promise<void> {
    const { outage, clock } = this.#deps;
    const state = this.#state;
    // Captured before the read, because the page may lack revisions that are written during it.
    const last = state.revision;
    try {
      // An imported revision may have no row in the log.
      const page = (await this.#read(from)) ?? {
        first: from,
        last,
        sequence: 0,
        lastBatch: '',
        events: [],
        settings: 0,
      };
      if (page.first > from) state.compactRevision = Math.max(state.compactRevision, page.first);
      else state.page.show(page, await this.#readReplaced(page), state.revision);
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

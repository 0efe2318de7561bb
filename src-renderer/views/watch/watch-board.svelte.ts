import type { ClusterAccess } from '#api/client.ts';
import { toDeletion } from '#common/leases/deleted-leases.ts';
import type { Schedule } from './frame-schedule.ts';
import type { Arrival } from './hold.svelte.ts';
import { ObservedRevisions } from './lag.svelte.ts';
import {
  type MatchedEvent,
  type NoticeRule,
  NoticeRules,
  type Notifier,
  type SavedRules,
} from './notifications/notice-rules.svelte.ts';
import type { SavedWatches, WatchProgress } from './saved-watches.ts';
import { WatchSession } from './watch-session.svelte.ts';
import { covers, sameTarget, startsWith, type WatchTarget } from './watch-target.ts';

/** The maximum number of open watches. Each has its own stream and event log. */
export const MAX_SESSIONS = 8;
/** The number of events per watch that are replayed after a reload. */
export const MAX_REPLAYED_EVENTS = 1_000;

export interface BoardOptions extends ClusterAccess {
  schedule: Schedule;
  nowMs: () => number;
  savedRules: SavedRules;
  notifier?: Notifier | undefined;
}

/** The open watches of a cluster, and which of them is shown. */
export class WatchBoard {
  sessions = $state.raw<readonly WatchSession[]>([]);
  activeId = $state<number | null>(null);
  readonly rules: NoticeRules;
  /** The store's recent revisions, which the view feeds from the overview. */
  readonly seen = new ObservedRevisions();

  readonly #options: BoardOptions;
  #lastId = 0;

  constructor(options: BoardOptions) {
    this.#options = options;
    this.rules = new NoticeRules(options.savedRules, options.nowMs, options.notifier);
  }

  readonly active = $derived(this.sessions.find((session) => session.id === this.activeId) ?? null);
  readonly isFull = $derived(this.sessions.length >= MAX_SESSIONS);
  /** The total rate, or null if the rate of any live watch is unknown. */
  readonly eventsPerSecond = $derived(
    this.sessions.reduce<number | null>((sum, { status, rate }) => {
      if (status !== 'live') return sum;
      return sum === null || rate.perSecond === null ? null : sum + rate.perSecond;
    }, 0),
  );
  /** The number of watches that the user has not stopped and that have not failed. */
  readonly running = $derived(
    this.sessions.filter(({ isOpen, status }) => isOpen || status === 'lost').length,
  );
  readonly isAnyRunning = $derived(
    this.sessions.some((session) => session.isOpen && session.hold.reason !== 'paused'),
  );

  /** Opens and shows a new watch. Returns null if the limit is reached. */
  start(target: WatchTarget, progress?: WatchProgress): WatchSession | null {
    if (this.isFull) return null;
    const session = this.#open(target, progress);
    this.activeId = session.id;
    return session;
  }

  #open(target: WatchTarget, progress?: WatchProgress): WatchSession {
    const session = new WatchSession({
      ...this.#options,
      id: ++this.#lastId,
      target,
      progress,
      seen: this.seen,
      observe: (from, arrival) => this.#observe(from, arrival),
      observeGap: ({ id }, revision) =>
        this.rules.observeGap((rule) => feeds(target, rule), revision, id),
    });
    this.sessions = [...this.sessions, session];
    return session;
  }

  /** Shows the watch on a target, and opens one if necessary. Returns null if the limit is reached. */
  show(target: WatchTarget): WatchSession | null {
    const same = this.sessions.filter((session) => sameTarget(session.target, target));
    const open = same.find(({ isOpen }) => isOpen) ?? same[0];
    if (open === undefined) return this.start(target);
    this.activeId = open.id;
    return open;
  }

  /** Activates the next or previous watch in the list. */
  step(by: 1 | -1): void {
    const at = this.sessions.findIndex((session) => session.id === this.activeId);
    const next = this.sessions.at((at + by) % this.sessions.length);
    if (next !== undefined) this.activeId = next.id;
  }

  /** Closes a watch and discards its events. If it was shown, its neighbour replaces it. */
  close(id: number): void {
    const index = this.sessions.findIndex((session) => session.id === id);
    if (index < 0) return;
    this.sessions[index]?.dispose();
    this.sessions = this.sessions.filter((session) => session.id !== id);
    if (this.activeId !== id) return;
    const neighbour = this.sessions[index] ?? this.sessions[index - 1];
    this.activeId = neighbour?.id ?? null;
  }

  pauseAll(): void {
    for (const session of this.sessions) if (session.isOpen) session.pause();
  }

  resumeAll(): void {
    for (const session of this.sessions) if (session.hold.reason === 'paused') session.resume();
  }

  /** Resumes the interrupted watches after the connection to the main process is restored. */
  resumeLost(): void {
    for (const session of this.sessions) if (session.status === 'lost') session.restart();
  }

  /** Returns whether an open watch receives any events that the rule matches. */
  feeds(rule: NoticeRule): boolean {
    return this.sessions.some(({ isOpen, target }) => isOpen && feeds(target, rule));
  }

  /** Returns whether the cluster has denied the watch that a rule needs. */
  isDenied(rule: NoticeRule): boolean {
    return this.sessions.some(({ isDenied, target }) => isDenied && feeds(target, rule));
  }

  /** Runs the watch that a rule needs, unless a wider one is running. Returns false if the limit is reached. */
  watchFor(rule: NoticeRule): boolean {
    const wanted = targetOf(rule);
    const suffices = ({ target }: WatchSession) =>
      (target.only === null || target.only === rule.type) &&
      (rule.isKey || target.scope === 'prefix') &&
      covers({ ...target, only: null }, rule.prefix, false);
    const running = this.sessions.find((session) => session.isOpen && suffices(session));
    // A rule without a prefix is about whatever the user watches.
    if (running === undefined && rule.prefix.length === 0 && this.feeds(rule)) return true;
    const session = this.show(running?.target ?? wanted);
    session?.restartObservingFromNow();
    return session !== null;
  }

  /** Returns the watches to reopen after a reload. */
  saved(): SavedWatches {
    const running = this.sessions.filter(({ isOpen, status }) => isOpen || status === 'lost');
    return {
      targets: running.map((session) => session.saved(MAX_REPLAYED_EVENTS)),
      active: running.findIndex((session) => session.id === this.activeId),
    };
  }

  restore({ targets, active }: SavedWatches): void {
    for (const { dropped, listedTo = 0, observedTo = 0, ...target } of targets) {
      this.start(target, { dropped, listedTo, observedTo });
    }
    this.activeId = (this.sessions[active] ?? this.sessions[0])?.id ?? null;
  }

  /** Runs exactly these watches, without changing which one is shown. Two windows together can exceed the limit. */
  follow(targets: readonly WatchTarget[]): void {
    for (const session of this.sessions) {
      const isListed = targets.some((target) => sameTarget(target, session.target));
      if (isListed || session.status === 'stopped') continue;
      // The user may be reading the events of the watch that is shown.
      if (session.id === this.activeId) session.stop();
      else this.close(session.id);
    }
    for (const target of targets) {
      const same = this.sessions.filter((session) => sameTarget(session.target, target));
      if (same.length === 0) this.#open(target);
      else if (same.every(({ status }) => status === 'stopped')) same[0]?.restart();
    }
    this.activeId ??= this.sessions[0]?.id ?? null;
  }

  tick(): void {
    for (const session of this.sessions) session.tick();
    this.rules.tick();
  }

  dispose(): void {
    for (const session of this.sessions) session.dispose();
    this.sessions = [];
    this.activeId = null;
  }

  /** Passes events to the notification rules. An event that several watches receive counts for the first that does. */
  #observe(session: WatchSession, { batch, from }: Arrival): void {
    if (this.rules.enabled.length === 0) return;
    const others = this.sessions.filter((other) => other !== session);
    const events: MatchedEvent[] = [];
    for (let i = from; i < batch.length; i++) {
      const [key, isDelete, revision] = [batch.key(i), batch.isDelete(i), batch.modRevision(i)];
      if (!this.rules.matchesAny(key, isDelete)) continue;
      if (others.some((other) => other.hasObserved(key, isDelete, revision))) continue;
      const deletion = isDelete ? toDeletion(batch.event(i)) : undefined;
      events.push({ key, isDelete, revision, deletion, sessionId: session.id });
    }
    this.rules.observe(events);
  }
}

function feeds(target: WatchTarget, { prefix, isKey, type }: NoticeRule): boolean {
  const key = !isKey && startsWith(target.key, prefix) ? target.key : prefix;
  return covers(target, key, (type === 'any' ? target.only : type) === 'delete');
}

function targetOf({ prefix: key, isKey }: NoticeRule): WatchTarget {
  const scope = isKey ? 'key' : 'prefix';
  return { scope, key, rangeEnd: new Uint8Array(), startRevision: 0, only: null };
}

import type { ContractClient } from '../../api/client.ts';
import type { Schedule } from './frame-schedule.ts';
import type { Arrival } from './hold.svelte.ts';
import { ObservedRevisions } from './lag.svelte.ts';
import { NoticeRules, type Notifier } from './notice-rules.svelte.ts';
import type { SavedWatches } from './saved-watches.ts';
import { WatchSession } from './watch-session.svelte.ts';
import { covers, sameTarget, type WatchTarget } from './watch-target.ts';

/** The maximum number of open watches. Each has its own stream and event log. */
export const MAX_SESSIONS = 8;
/** The maximum number of visible watches. More would leave too little space for their rows. */
export const MAX_SHOWN = 4;
/** Until this many watches are visible, a new watch opens in its own pane. After that it replaces the active one. */
const AUTO_SPLIT_PANES = 2;
/** The number of events per watch that are replayed after a reload. */
export const MAX_REPLAYED_EVENTS = 1_000;

export interface BoardOptions {
  client: ContractClient;
  clusterId: string;
  schedule: Schedule;
  nowMs: () => number;
  notifier?: Notifier | undefined;
}

/** The open watches of a cluster, and which of them are visible. */
export class WatchBoard {
  sessions = $state.raw<readonly WatchSession[]>([]);
  /** The IDs of the visible watches, in display order. */
  shownIds = $state.raw<readonly number[]>([]);
  activeId = $state<number | null>(null);
  readonly rules: NoticeRules;
  /** The store's recent revisions, which the view feeds from the overview. */
  readonly seen = new ObservedRevisions();

  readonly #options: BoardOptions;
  #lastId = 0;

  constructor(options: BoardOptions) {
    this.#options = options;
    this.rules = new NoticeRules(options.nowMs, options.notifier);
  }

  readonly active = $derived(this.sessions.find((session) => session.id === this.activeId) ?? null);
  readonly shown = $derived(
    this.shownIds.flatMap((id) => this.sessions.filter((session) => session.id === id)),
  );
  readonly isFull = $derived(this.sessions.length >= MAX_SESSIONS);
  /** The total rate, or null if the rate of any live watch is unknown. */
  readonly eventsPerSecond = $derived(
    this.sessions.reduce<number | null>((sum, { status, rate }) => {
      if (status !== 'live') return sum;
      return sum === null || rate.perSecond === null ? null : sum + rate.perSecond;
    }, 0),
  );
  readonly kept = $derived(this.sessions.reduce((sum, session) => sum + session.events.kept, 0));
  readonly bytes = $derived(this.sessions.reduce((sum, session) => sum + session.events.bytes, 0));
  readonly isAnyRunning = $derived(
    this.sessions.some((session) => session.isOpen && session.hold.reason !== 'paused'),
  );

  /** Opens and shows a new watch. Returns null if the limit is reached. */
  start(target: WatchTarget, dropped = 0): WatchSession | null {
    if (this.isFull) return null;
    const session = new WatchSession({
      ...this.#options,
      id: ++this.#lastId,
      target,
      dropped,
      seen: this.seen,
      observe: (from, arrival) => this.#observe(from, arrival),
    });
    this.sessions = [...this.sessions, session];
    if (this.shownIds.length < AUTO_SPLIT_PANES) this.showBeside(session.id);
    else this.showAlone(session.id);
    return session;
  }

  /** Shows the watch on a target, and opens one if necessary. Returns null if the limit is reached. */
  show(target: WatchTarget): WatchSession | null {
    const open = this.sessions.find((session) => sameTarget(session.target, target));
    if (open === undefined) return this.start(target);
    this.showAlone(open.id);
    return open;
  }

  /** Activates a watch. If it is not visible yet, it replaces the active one. */
  showAlone(id: number): void {
    if (!this.shownIds.includes(id)) {
      const index = this.shownIds.indexOf(this.activeId ?? -1);
      if (index < 0) this.shownIds = [...this.shownIds.slice(0, MAX_SHOWN - 1), id];
      else this.shownIds = this.shownIds.with(index, id);
    }
    this.activeId = id;
  }

  /** Shows a watch in an additional pane. Returns false if the maximum number of panes is visible. */
  showBeside(id: number): boolean {
    if (!this.shownIds.includes(id)) {
      if (this.shownIds.length >= MAX_SHOWN) return false;
      this.shownIds = [...this.shownIds, id];
    }
    this.activeId = id;
    return true;
  }

  /** Hides a watch without stopping it, unless it is the only visible one. */
  hide(id: number): void {
    if (this.shownIds.length <= 1) return;
    const index = this.shownIds.indexOf(id);
    this.shownIds = this.shownIds.filter((other) => other !== id);
    if (this.activeId === id) this.activeId = this.shownIds[Math.max(0, index - 1)] ?? null;
  }

  /** Activates the next or previous watch in the list. */
  step(by: 1 | -1): void {
    const at = this.sessions.findIndex((session) => session.id === this.activeId);
    const next = this.sessions.at((at + by) % this.sessions.length);
    if (next !== undefined) this.showAlone(next.id);
  }

  /** Closes a watch and discards its events. Shows its neighbour if no other watch is visible. */
  close(id: number): void {
    const index = this.sessions.findIndex((session) => session.id === id);
    if (index < 0) return;
    this.sessions[index]?.dispose();
    this.sessions = this.sessions.filter((session) => session.id !== id);
    this.shownIds = this.shownIds.filter((other) => other !== id);
    if (this.activeId !== id) return;
    const neighbour = this.sessions[index] ?? this.sessions[index - 1];
    this.activeId = this.shownIds.at(-1) ?? null;
    if (this.activeId === null && neighbour !== undefined) this.showAlone(neighbour.id);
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

  /** Returns the watches to reopen after a reload. */
  saved(): SavedWatches {
    const running = this.sessions.filter(
      ({ isOpen, hold, status }) => isOpen || hold.isFull || status === 'lost',
    );
    return {
      targets: running.map((session) => session.saved(MAX_REPLAYED_EVENTS)),
      shown: this.shownIds
        .map((id) => running.findIndex((session) => session.id === id))
        .filter((index) => index >= 0),
      active: running.findIndex((session) => session.id === this.activeId),
    };
  }

  restore({ targets, shown, active }: SavedWatches): void {
    for (const { dropped, ...target } of targets) this.start(target, dropped);
    const idAt = (index: number) => this.sessions[index]?.id;
    const ids = shown.flatMap((index) => idAt(index) ?? []).slice(0, MAX_SHOWN);
    if (ids.length > 0) this.shownIds = ids;
    const activeId = idAt(active);
    this.activeId =
      activeId !== undefined && this.shownIds.includes(activeId)
        ? activeId
        : (this.shownIds[0] ?? null);
  }

  tick(): void {
    for (const session of this.sessions) session.tick();
    this.rules.tick();
  }

  dispose(): void {
    for (const session of this.sessions) session.dispose();
    this.sessions = [];
    this.shownIds = [];
    this.activeId = null;
  }

  /** Passes events to the notification rules. An event that matches several watches counts only for the first. */
  #observe(session: WatchSession, { batch, from }: Arrival): void {
    if (!this.rules.isAnyOn) return;
    const before = this.sessions.slice(0, this.sessions.indexOf(session));
    for (let i = from; i < batch.length; i++) {
      // Events from before the watch do not count.
      if (batch.modRevision(i) <= session.openedRevision) continue;
      const key = batch.key(i);
      const isDelete = batch.isDelete(i);
      if (!this.rules.matchesAny(key, isDelete)) continue;
      const isSeenBefore = before.some(
        (other) =>
          other.status === 'live' && !other.hold.isFull && covers(other.target, key, isDelete),
      );
      if (!isSeenBefore) this.rules.observe(key, isDelete, session.id);
    }
  }
}

import { asCallError, ContractCallError } from '#api/errors.ts';
import type { CallInput } from '#contract/calls.ts';
import type {
  HistoryEntry,
  HistoryFilter,
  HistoryPage,
  RevisionSpan,
} from '#contract/history/history.ts';

export const MAX_ENTRIES = 1_000;
/** The list grows to this size for the changes of a run, which take one row. */
export const MAX_RUN_ENTRIES = 20_000;
const MAX_PAGE_ENTRIES = 1_000;
/** A replayed page with fewer entries does not fill the view, so the net changes before it are read immediately. */
const SCREEN_ENTRIES = 40;
/** A full replay reads this many revisions with each request, so that little is lost if it fails or is stopped. */
export const REPLAY_STEP = 4_000;
/** A full replay pauses once it has found this many entries. */
const REPLAY_ENTRIES = 100;

type PagePart = Partial<CallInput<'history.page'>>;

export type PageReader = (part: PagePart, signal?: AbortSignal) => Promise<HistoryPage>;

/** The revisions up to `upTo` are listed as net changes. */
export interface NetPart {
  upTo: number;
  /** Why they were not replayed, with the estimated cost. */
  refusal: unknown;
}

/**
 * A window on the server's history, without gaps and with about MAX_ENTRIES at most. Older and newer pages are read
 * independently of each other.
 */
export class EventLog {
  shown = $state.raw<HistoryPage | null>(null);
  /** Newer entries that are not shown yet. There may be unread revisions between them and the shown ones. */
  held = $state.raw<HistoryPage | null>(null);
  isReadingOlder = $state(false);
  isReadingNewer = $state(false);
  /** Set while the full replay that the user has requested is running. */
  replay = $state.raw<AbortController | null>(null);
  /** Only the revisions above it are read. It may increase. */
  since = $state(0);
  #net = $state.raw<NetPart | null>(null);
  #errors = $state.raw<{ older: unknown; newer: unknown }>({ older: null, newer: null });
  readonly #reader: PageReader;
  #olderRead = Promise.resolve();

  /** `net` continues the net changes of a previous list. */
  constructor(reader: PageReader, since: number, net: NetPart | null = null) {
    this.#reader = reader;
    this.since = since;
    this.#net = net;
  }

  /** A poll does not clear the error of the user's request. */
  get error(): unknown {
    return this.#errors.older ?? this.#errors.newer;
  }

  /** The cluster's revision has decreased, so the entries belong to its former history. */
  get isReplaced(): boolean {
    const errors = Object.values(this.#errors).map(asCallError);
    return errors.some(({ refs }) => refs.messageRef?.id === 'history.wentBack');
  }

  /** Null if all shown revisions were replayed. */
  get net(): NetPart | null {
    return this.#net !== null && this.#net.upTo > (this.shown?.after ?? 0) ? this.#net : null;
  }

  /** Why the list ends. */
  get end(): 'unread' | 'compacted' | 'complete' {
    if (this.shown === null) return 'unread';
    const { after, compactedAt } = this.shown;
    if (after <= Math.max(1, this.since)) return 'complete';
    return after <= compactedAt ? 'compacted' : 'unread';
  }

  get isFull(): boolean {
    return (this.shown?.entries.length ?? 0) >= MAX_ENTRIES;
  }

  /** Whether there are more new entries than the held ones. */
  get hasGap(): boolean {
    return this.held !== null && this.shown !== null && this.held.after > this.shown.upTo;
  }

  /** Whether the list is short only because the next revisions are expensive to replay. */
  get isCutShort(): boolean {
    return Boolean(this.shown?.isBeforeExpensive) && this.#count < SCREEN_ENTRIES;
  }

  /** Replaces the list with the page that ends at a revision, by default the current one. */
  open(upTo?: number): Promise<void> {
    return this.#readOlder(async () => {
      this.shown = await this.#readPage(upTo);
      this.held = null;
    });
  }

  /** Appends the next page. It skips the revisions in `known`, which the caller lists from another source. */
  async readOlder(known: readonly RevisionSpan[]): Promise<void> {
    if (this.shown === null || this.end !== 'unread' || this.isFull) return;
    await this.#readOlder(async () => {
      const before = this.#count;
      const page = await this.#append(known);
      if (page.isBeforeExpensive && this.#count - before < SCREEN_ENTRIES)
        await this.#append(known);
    });
  }

  /** Like `readOlder`, but also for a full list and after a read in progress. Returns whether the list reaches further back. */
  async readFurther(known: readonly RevisionSpan[]): Promise<boolean> {
    const before = this.shown?.after ?? 0;
    if (this.isReadingOlder) await this.#olderRead;
    const canGrow = this.end === 'unread' && this.#count < MAX_RUN_ENTRIES;
    if (canGrow && this.shown?.after === before) {
      const limit = Math.min(MAX_PAGE_ENTRIES, Math.max(REPLAY_ENTRIES, this.#count));
      await this.#readOlder(async () => void (await this.#append(known, limit)));
    }
    return (this.shown?.after ?? 0) < before;
  }

  /** Reads a short span of the net changes again for one folder, which is more thorough, and adds the missing changes. */
  async rereadNet(filter: HistoryFilter, span: RevisionSpan, signal: AbortSignal): Promise<void> {
    const after = Math.max(1, span.after);
    for (let upTo = Math.min(span.upTo, this.net?.upTo ?? 0); upTo > after;) {
      const page = await this.#read({ filter, after, upTo, limit: MAX_PAGE_ENTRIES }, signal);
      this.#addMissed(page.entries);
      upTo = page.after <= page.compactedAt ? after : page.after;
    }
  }

  /** The entries count as net changes, because they may lack keys. */
  #addMissed(entries: readonly HistoryEntry[]): void {
    const { shown, net } = this;
    if (shown === null || net === null) return;
    const listed = new Set(shown.entries.map(({ revision }) => revision));
    const missed = entries
      .filter(({ revision }) => shown.after < revision && revision <= net.upTo)
      .filter(({ revision }) => !listed.has(revision))
      .map((entry) => ({ ...entry, isNet: true as const }));
    if (missed.length === 0) return;
    const all = [...shown.entries, ...missed].sort((a, b) => b.revision - a.revision);
    this.shown = { ...shown, entries: all };
  }

  /** Replaces the newest net changes with every change, until it has found a page of entries or is stopped. */
  replayAll(known: readonly RevisionSpan[]): Promise<void> {
    return this.#readOlder(async () => {
      const replay = new AbortController();
      this.replay = replay;
      const busy = this.shown?.entries.filter(mayHideWrites) ?? [];
      try {
        for (let found = 0; found < REPLAY_ENTRIES && this.net !== null;) {
          found += await this.#replayStep(this.net, known, replay.signal);
        }
      } catch (error) {
        if (!replay.signal.aborted) throw error;
      } finally {
        this.replay = null;
        await this.#relistNet(busy, known);
      }
    });
  }

  /**
   * A replay that pauses may have replaced the only row of a busy or deleted key. The remaining net changes are then read again,
   * so that they have the key's next write, which shows that earlier ones are still missing.
   */
  async #relistNet(busy: readonly HistoryEntry[], known: readonly RevisionSpan[]): Promise<void> {
    const { shown, net } = this;
    if (shown === null || net === null) return;
    if (!busy.some(({ revision }) => revision > net.upTo)) return;
    const entries = shown.entries.filter(({ revision }) => revision > net.upTo);
    this.shown = { ...shown, entries, after: net.upTo, reachesMs: undefined };
    await this.#append(known);
  }

  /** Holds the entries that follow the known ones, and returns their number. */
  async readNewer(): Promise<number> {
    const newest = this.held ?? this.shown;
    if (newest === null || this.isReadingNewer) return 0;
    this.isReadingNewer = true;
    try {
      // Net changes only follow the replayed ones, and a newer page that ended early would leave a gap.
      const after = Math.max(newest.upTo, this.since);
      const page = await this.#read({ after, ifExpensive: 'refuse' });
      this.held = this.held === null ? page : prepend(page, this.held);
      this.#errors = { ...this.#errors, newer: null };
      return page.entries.length;
    } catch (error) {
      this.#errors = { ...this.#errors, newer: error };
      return 0;
    } finally {
      this.isReadingNewer = false;
    }
  }

  /** Shows the held entries. */
  release(): void {
    if (this.held === null || this.shown === null || this.isReadingOlder) return;
    this.shown = prepend(this.held, this.shown);
    this.held = null;
    if (this.#net !== null && this.#net.upTo < this.shown.after) this.#net = null;
  }

  get #count(): number {
    return this.shown?.entries.length ?? 0;
  }

  async #readOlder(read: () => Promise<void>): Promise<void> {
    if (this.isReadingOlder) return;
    this.#olderRead = this.#track(read);
    await this.#olderRead;
  }

  async #track(read: () => Promise<void>): Promise<void> {
    this.isReadingOlder = true;
    this.#errors = { ...this.#errors, older: null };
    try {
      await read();
    } catch (error) {
      this.#errors = { ...this.#errors, older: error };
    } finally {
      this.isReadingOlder = false;
    }
  }

  /** Returns the number of entries that it has read. */
  async #replayStep(
    net: NetPart,
    known: readonly RevisionSpan[],
    signal: AbortSignal,
  ): Promise<number> {
    const shown = this.shown as HistoryPage;
    const upTo = skipKnown(Math.min(net.upTo, shown.upTo), known);
    const after = Math.max(this.since, upTo - REPLAY_STEP);
    const page = await this.#read({ after, upTo, mayEndEarly: true, ifExpensive: 'once' }, signal);
    const replayed = { ...shown, entries: shown.entries.filter(({ isNet }) => !isNet) };
    const rest = shown.entries.filter(({ isNet, revision }) => isNet && revision <= page.after);
    const both = concatenate(replayed, page);
    this.shown =
      page.after <= shown.after
        ? both
        : {
            ...both,
            entries: [...both.entries, ...rest],
            after: shown.after,
            reachesMs: shown.reachesMs,
          };
    // A compaction or a later start of the period can leave nothing to replay.
    const isEnd = page.after <= Math.max(page.compactedAt, this.since);
    this.#net = isEnd ? null : { ...net, upTo: page.after };
    return page.entries.length;
  }

  async #append(known: readonly RevisionSpan[], limit?: number): Promise<HistoryPage> {
    const shown = this.shown as HistoryPage;
    const page = await this.#readPage(skipKnown(shown.after, known), limit);
    this.shown = concatenate(this.shown ?? shown, page);
    return page;
  }

  async #readPage(upTo: number | undefined, limit?: number): Promise<HistoryPage> {
    const listedAt = this.#net?.upTo;
    const page = await this.#read({ after: this.since, upTo, limit, listedAt, mayEndEarly: true });
    if (page.refusal)
      this.#net = { upTo: page.upTo, refusal: ContractCallError.from(page.refusal) };
    return page;
  }

  #read(part: PagePart, signal?: AbortSignal): Promise<HistoryPage> {
    const { newest, compactedAt } = this.held ?? this.shown ?? {};
    return this.#reader({ ...part, newest, compactedAt }, signal);
  }
}

function mayHideWrites({ isNet, hidesEarlier, counts }: HistoryEntry): boolean {
  return isNet === true && (hidesEarlier === true || counts.deleted > 0);
}

/** Returns the revision before the known span that contains this one, if there is such a span. */
function skipKnown(revision: number, known: readonly RevisionSpan[]): number {
  return known.find(({ after, upTo }) => after < revision && revision <= upTo)?.after ?? revision;
}

function concatenate(newer: HistoryPage, older: HistoryPage): HistoryPage {
  // A page that was read later can have later times for older revisions.
  const latestMs = newer.entries.at(-1)?.atMs ?? Number.POSITIVE_INFINITY;
  const olderEntries = older.entries.map((entry) =>
    (entry.atMs ?? 0) > latestMs ? { ...entry, atMs: latestMs } : entry,
  );
  return {
    ...newer,
    entries: [...newer.entries, ...olderEntries],
    after: older.after,
    isBeforeExpensive: older.isBeforeExpensive,
    reachesMs: older.reachesMs && Math.min(older.reachesMs, latestMs),
    compactedAt: Math.max(newer.compactedAt, older.compactedAt),
    isConfirmed: newer.isConfirmed && older.isConfirmed,
    unsearched: (newer.unsearched ?? 0) + (older.unsearched ?? 0),
  };
}

/** Drops the entries beyond the limit, and all older ones if unread revisions separate them from the newer ones. */
function prepend(newer: HistoryPage, older: HistoryPage): HistoryPage {
  if (newer.after > older.upTo) return newer;
  const both = concatenate(newer, older);
  const dropped = newer.entries.length > 0 ? both.entries[MAX_ENTRIES] : undefined;
  if (dropped === undefined) return both;
  return {
    ...both,
    entries: both.entries.slice(0, MAX_ENTRIES),
    after: dropped.revision,
    isBeforeExpensive: undefined,
    reachesMs: dropped.atMs ?? undefined,
  };
}

import type { LogLine } from '#contract/logs/logs.ts';

/** The buffer size. The oldest lines are dropped beyond it. */
export const MAX_LINES = 20_000;
/** Lines are dropped in batches, so that each new line does not shift the entire array. */
export const DROP_LINES = 2_000;
/** The maximum number of lines buffered while paused. */
export const MAX_HELD = 20_000;

export type MinLevel = 'debug' | 'info' | 'warn' | 'error';
/** The names of members by their hexadecimal IDs. */
export type MemberNames = ReadonlyMap<string, string>;

const MEMBER_ID = /\b[0-9a-f]{12,16}\b/g;

const RANK: Readonly<Record<LogLine['level'], number>> = { debug: 0, info: 1, warn: 2, error: 3 };

/** The earliest loaded line of a node. */
export interface FirstLine {
  node: string;
  seq: number;
  atMs: number;
  /** Whether no older lines can be loaded. */
  isEnd: boolean;
}

/** The log lines of all nodes, merged by time and filtered. New lines are held back while paused. */
export class LogBuffer {
  /** The node filter, or empty for all nodes. */
  node = $state('');
  minLevel = $state<MinLevel>('debug');
  query = $state('');
  memberNames = $state.raw<MemberNames>(new Map());
  loaded = $state(false);
  paused = $state(false);
  pausedAtMs = $state(0);
  heldCount = $state(0);
  heldDropped = $state(0);
  dropped = $state(0);
  #lines: LogLine[] = [];
  #held: LogLine[] = [];
  /** A batch with lines up to this time is listed even while paused. */
  #tailUntilMs = Number.NEGATIVE_INFINITY;
  #version = $state(0);
  /** The sort time of each line. */
  readonly #times = new WeakMap<LogLine, number>();
  readonly #lastTimes = new Map<string, number>();
  readonly #begins = new Map<string, FirstLine>();

  /**
   * The start of the list: the latest first line among the nodes that have older lines. Showing anything earlier would
   * make that node look silent. Null if no node has older lines.
   */
  readonly begin: FirstLine | null = $derived.by(() => {
    void this.#version;
    const cut = [...this.#begins.values()].filter(
      ({ node, seq }) => seq > 1 && (this.node === '' || this.node === node),
    );
    return cut.reduce<FirstLine | null>((a, b) => (a === null || b.atMs > a.atMs ? b : a), null);
  });
  readonly #listed: readonly LogLine[] = $derived.by(() => {
    void this.#version;
    const fromMs = this.begin?.atMs ?? 0;
    return this.#lines.filter((line) => this.#timeOf(line) >= fromMs);
  });
  /** The number of lines before the start of the list, loaded or not. */
  readonly older = $derived.by(() => {
    void this.#version;
    let count = this.node === '' ? this.#lines.length - this.#listed.length : 0;
    for (const { node, seq } of this.#begins.values()) {
      if (this.node === '' || this.node === node) count += seq - 1;
    }
    return count;
  });
  readonly shown: readonly LogLine[] = $derived(this.#listed.filter(this.#matcher()));
  readonly warnings = $derived.by(() => this.#countOf('warn'));
  readonly errors = $derived.by(() => this.#countOf('error'));

  get total(): number {
    return this.#listed.length;
  }

  /** Whether the buffer has space for older lines, which would otherwise be dropped immediately. */
  get mayGrow(): boolean {
    void this.#version;
    return this.#lines.length < MAX_LINES - DROP_LINES;
  }

  get isFiltered(): boolean {
    return this.node !== '' || this.minLevel !== 'debug' || this.query.trim() !== '';
  }

  appendLines(lines: readonly LogLine[]): void {
    this.loaded = true;
    if (lines.length === 0) return;
    if (!this.paused || lines.some(({ atMs }) => atMs !== null && atMs <= this.#tailUntilMs)) {
      this.#merge(lines);
      return;
    }
    this.#held.push(...lines);
    const over = this.#held.length - MAX_HELD;
    if (over > 0) {
      this.#held.splice(0, over);
      this.heldDropped += over;
    }
    this.heldCount = this.#held.length;
  }

  pause(nowMs: number): void {
    if (this.paused) return;
    this.paused = true;
    this.pausedAtMs = nowMs;
  }

  /** Pauses a buffer that is still empty. The existing lines are listed when they arrive, and only later ones are held. */
  startPaused(nowMs: number): void {
    this.paused = true;
    this.pausedAtMs = nowMs;
    this.#tailUntilMs = nowMs;
  }

  /** Returns the line with a `lineId`, whatever the filters. */
  find(id: string): LogLine | null {
    return this.#listed.find((line) => lineId(line) === id) ?? null;
  }

  resume(): void {
    const held = this.#held;
    this.#held = [];
    this.heldCount = 0;
    this.heldDropped = 0;
    this.paused = false;
    if (held.length > 0) this.#merge(held);
  }

  /** Prepends consecutive lines that end just before the node's earliest loaded line. */
  takeOlder(node: string, lines: readonly LogLine[]): void {
    const begin = this.#begins.get(node);
    if (begin === undefined) return;
    let time = 0;
    for (const line of lines) {
      time = Math.min(begin.atMs, Math.max(time, line.atMs ?? time));
      this.#times.set(line, time);
    }
    const [first] = lines;
    const [seq, atMs] =
      first === undefined ? [begin.seq, begin.atMs] : [first.seq, this.#timeOf(first)];
    this.#begins.set(node, { node, seq, atMs, isEnd: first === undefined });
    this.#lines = [...lines, ...this.#lines].sort((a, b) => this.#timeOf(a) - this.#timeOf(b));
    this.#version++;
  }

  /** Resets the buffer before the stream sends the tail again. */
  restart(): void {
    this.clear();
    this.#begins.clear();
  }

  /** Clears the list, so that only new lines are shown. */
  clear(): void {
    for (const begin of this.#begins.values()) this.#begins.set(begin.node, { ...begin, seq: 1 });
    this.#lines = [];
    this.#held = [];
    this.#lastTimes.clear();
    this.heldCount = 0;
    this.heldDropped = 0;
    this.dropped = 0;
    this.#version++;
  }

  showAll(): void {
    this.node = '';
    this.minLevel = 'debug';
    this.query = '';
  }

  #matcher(): (line: LogLine) => boolean {
    const { node, memberNames } = this;
    const rank = RANK[this.minLevel];
    const words = this.query
      .toLowerCase()
      .split(/\s+/u)
      .filter((word) => word !== '');
    return (line) => {
      if (node !== '' && line.node !== node) return false;
      if (RANK[line.level] < rank) return false;
      if (words.length === 0) return true;
      const text = searchText(line, memberNames);
      return words.every((word) => text.includes(word));
    };
  }

  #countOf(level: LogLine['level']): number {
    return this.#listed.reduce((sum, line) => sum + (line.level === level ? 1 : 0), 0);
  }

  /**
   * Merges lines by time. Nodes are read in sequence, so new lines can belong before existing ones. Each node's lines
   * keep their order, because the sort is stable and `#place` makes their times monotonic.
   */
  #merge(lines: readonly LogLine[]): void {
    for (const line of lines) this.#place(line);
    const byTime = (a: LogLine, b: LogLine) => this.#timeOf(a) - this.#timeOf(b);
    const fresh = [...lines].sort(byTime);
    const first = fresh[0];
    const all = this.#lines;
    let at = all.length;
    while (first !== undefined && at > 0 && byTime(all[at - 1] as LogLine, first) > 0) at--;
    const tail = all.splice(at);
    const merged = tail.length === 0 ? fresh : [...tail, ...fresh].sort(byTime);
    for (const line of merged) all.push(line);
    if (all.length > MAX_LINES) {
      const over = Math.max(DROP_LINES, all.length - MAX_LINES);
      all.splice(0, over);
      this.dropped += over;
    }
    this.#version++;
  }

  /**
   * Assigns a sort time. A line without a timestamp, or with one that goes backwards, gets the time of the node's
   * previous line.
   */
  #place(line: LogLine): void {
    const last = this.#lastTimes.get(line.node) ?? 0;
    const time = Math.max(last, line.atMs ?? last);
    this.#lastTimes.set(line.node, time);
    this.#times.set(line, time);
    if (!this.#begins.has(line.node)) {
      this.#begins.set(line.node, { node: line.node, seq: line.seq, atMs: time, isEnd: false });
    }
  }

  #timeOf(line: LogLine): number {
    return this.#times.get(line) ?? 0;
  }
}

/** Includes the time, because sequence numbers start again with the app. */
export function lineId({ node, seq, atMs }: LogLine): string {
  return `${node}-${seq}-${atMs ?? 0}`;
}

/** A member is found by its name and by its ID. */
function searchText(line: LogLine, names: MemberNames): string {
  const fields = fieldsText(line);
  return `${line.node} ${line.message} ${fields} ${nameMembers(fields, names)}`.toLowerCase();
}

/** Replaces the IDs of known members with their names. With `keepsIds`, each ID follows in parentheses. */
export function nameMembers(text: string, names: MemberNames, keepsIds = false): string {
  return text.replace(MEMBER_ID, (id) => {
    const name = names.get(id) ?? id;
    return keepsIds && name !== id ? `${name} (${id})` : name;
  });
}

/** Returns the fields as "key=value key=value", as shown after the message. */
export function fieldsText(line: LogLine): string {
  return Object.entries(line.fields)
    .filter(([key, value]) => key !== 'node' || value !== line.node)
    .map(([key, value]) => `${key}=${fieldText(value)}`)
    .join(' ');
}

export function fieldText(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Returns a line as one JSON object, like a line in a log file. */
export function lineJson(line: LogLine): string {
  const { node, level, message, fields, atMs } = line;
  const time = atMs === null ? null : new Date(atMs).toISOString();
  return JSON.stringify({ time, level, node, message, ...fields });
}

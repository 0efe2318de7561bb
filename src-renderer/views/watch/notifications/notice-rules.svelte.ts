import type { Deletion } from '#contract/leases/ended.ts';
import { displayBytes, equalBytes } from '#lib/bytes.ts';
import { startsWith } from '../watch-target.ts';

export const MAX_RULES = 20;
export const MAX_THRESHOLD = 100_000;
export const MAX_WINDOW_SECONDS = 3_600;
/** The cooldown after a notification. A rule that is met again during it notifies when it ends. */
export const COOLDOWN_MS = 30_000;

export interface NoticeRule {
  /** The key prefix. An empty prefix matches all keys. */
  prefix: Uint8Array;
  /** The prefix is a complete key, and longer keys do not match. */
  isKey?: true;
  type: 'any' | 'put' | 'delete';
  /** The number of events that triggers a notification. */
  threshold: number;
  /** The time window for the threshold. It is ignored for a threshold of 1. */
  seconds: number;
  /** The user has disabled the rule. */
  isOff?: true;
}

/** The rules in the workspace, which all windows share. */
export interface SavedRules {
  /** Reactive. */
  read(): NoticeRule[];
  write(rules: readonly NoticeRule[]): void;
}

/** Identifies a rule in every window, whether it is enabled or not. */
function idOf({ prefix, isKey, type, threshold, seconds }: NoticeRule): string {
  return `${type} ${threshold} ${seconds} ${prefix.toHex()}${isKey ? ' key' : ''}`;
}

export type Permission = 'default' | 'granted' | 'denied' | 'unsupported';

export interface Notice {
  ruleId: string;
  rule: NoticeRule;
  /** The number of matching events since the last notification. */
  count: number;
  /** The revisions of the first and the last of those events. */
  firstRevision: number;
  revision: number;
  /** The key of the last matching event. */
  key: string;
  isDelete: boolean;
  /** Describes that event if it is a deletion. */
  deletion?: Deletion | undefined;
  /** The watch that received it, unless that was before a reload. */
  sessionId?: number;
}

/** A watch that rules depend on may have missed events up to `revision`. */
export interface GapNotice {
  isGap: true;
  revision: number;
  sessionId: number;
}

export interface MatchedEvent {
  key: Uint8Array;
  revision: number;
  isDelete: boolean;
  deletion?: Deletion | undefined;
  sessionId?: number;
}

/** A notification that waits for the end of a cooldown, in the form that survives a reload. */
export type WaitingNotice = Pick<Notice, 'ruleId' | 'count' | 'firstRevision'> &
  Pick<MatchedEvent, 'key' | 'revision' | 'isDelete'>;

/** Delivers notifications: to the desktop, or to a test. */
export interface Notifier {
  permission(): Permission;
  /** Requests permission. Call it from a click handler, because browsers prompt only on a user gesture. */
  request(): Promise<Permission>;
  show(notice: Notice | GapNotice): void;
}

/** A rule and its counters. */
export class RunningRule {
  readonly id: string;
  readonly rule: NoticeRule;
  /** The total number of matching events. */
  met = $state(0);
  /** The time of the last notification in Unix milliseconds, or 0 if there was none. */
  notifiedMs = $state(0);
  /** A ring buffer with the times of the last `threshold` matching events. */
  readonly #times: Float64Array;
  #at = 0;
  #filled = 0;
  #seen = 0;
  #seenAtNotice = 0;
  #firstRevision = 0;
  readonly #isOn: () => boolean;
  /** The last event, if the rule has been met since the last notification. */
  #due: MatchedEvent | null = null;

  constructor({ isOff, ...rule }: NoticeRule, isOn: () => boolean) {
    this.id = idOf(rule);
    this.rule = rule;
    this.#isOn = isOn;
    this.#times = new Float64Array(rule.threshold);
  }

  get isOn(): boolean {
    return this.#isOn();
  }

  matches(key: Uint8Array, isDelete: boolean): boolean {
    const { type, prefix, isKey } = this.rule;
    if (!this.isOn || (type !== 'any' && (type === 'delete') !== isDelete)) return false;
    return isKey ? equalBytes(key, prefix) : startsWith(key, prefix);
  }

  count(event: MatchedEvent, nowMs: number): void {
    const { threshold, seconds } = this.rule;
    this.#times[this.#at] = nowMs;
    this.#at = (this.#at + 1) % threshold;
    this.#filled = Math.min(threshold, this.#filled + 1);
    if (this.#seen === this.#seenAtNotice) this.#firstRevision = event.revision;
    this.#seen++;
    // Once the ring is full, the next slot holds the oldest time.
    const spanMs = nowMs - (this.#times[this.#at] ?? 0);
    const isMet = this.#filled === threshold && (threshold === 1 || spanMs <= seconds * 1_000);
    if (isMet || this.#due !== null) this.#due = event;
  }

  /** Returns the notification that is due, if any, and starts the cooldown. */
  takeNotice(nowMs: number): Notice | null {
    if (!this.isOn) this.#due = null;
    const event = this.#due;
    if (event === null || nowMs - this.notifiedMs < COOLDOWN_MS) return null;
    this.#due = null;
    const count = this.#seen - this.#seenAtNotice;
    this.#seenAtNotice = this.#seen;
    this.#filled = 0;
    this.notifiedMs = nowMs;
    return {
      ...event,
      key: displayBytes(event.key),
      ruleId: this.id,
      rule: this.rule,
      count,
      firstRevision: this.#firstRevision,
    };
  }

  get waiting(): WaitingNotice | null {
    if (this.#due === null) return null;
    const { key, revision, isDelete } = this.#due;
    const count = this.#seen - this.#seenAtNotice;
    return { ruleId: this.id, count, firstRevision: this.#firstRevision, key, revision, isDelete };
  }

  restore({ count, firstRevision, key, revision, isDelete }: WaitingNotice): void {
    this.#seen += count;
    this.#firstRevision = firstRevision;
    this.#due = { key, revision, isDelete, deletion: isDelete ? { key, revision } : undefined };
  }

  /** Publishes the count to the UI. Call it about once a second. */
  tick(): void {
    this.met = this.#seen;
  }
}

/** The notification rules of a cluster. They apply to the events of all open watches. */
export class NoticeRules {
  readonly #saved: SavedRules;
  readonly #nowMs: () => number;
  readonly #notifier: Notifier | undefined;
  /** The previous `list`, whose counters survive a change of the saved rules. */
  #running: readonly RunningRule[] = [];
  #gapNotifiedMs = Number.NEGATIVE_INFINITY;

  constructor(saved: SavedRules, nowMs: () => number, notifier?: Notifier) {
    this.#saved = saved;
    this.#nowMs = nowMs;
    this.#notifier = notifier;
  }

  readonly #byId: ReadonlyMap<string, NoticeRule> = $derived.by(() => {
    const byId = new Map<string, NoticeRule>();
    for (const rule of this.#saved.read()) {
      // Earlier versions allowed equal rules. An enabled one takes precedence.
      if (!rule.isOff || !byId.has(idOf(rule))) byId.set(idOf(rule), rule);
    }
    return byId;
  });
  readonly list: readonly RunningRule[] = $derived.by(() => {
    this.#running = [...this.#byId].map(
      ([id, rule]) =>
        this.#running.find((running) => running.id === id) ??
        new RunningRule(rule, () => !this.#byId.get(id)?.isOff),
    );
    return this.#running;
  });
  readonly enabled: readonly NoticeRule[] = $derived(
    this.list.filter(({ isOn }) => isOn).map(({ rule }) => rule),
  );
  readonly isFull = $derived(this.list.length >= MAX_RULES);

  get permission(): Permission {
    return this.#notifier?.permission() ?? 'unsupported';
  }

  async request(): Promise<Permission> {
    return (await this.#notifier?.request()) ?? 'unsupported';
  }

  /** Adds a rule, or enables an equal one. Returns false if there are too many. */
  add(rule: NoticeRule): boolean {
    const fits = !this.isFull || this.#byId.has(idOf(rule));
    if (fits) this.#put(rule);
    return fits;
  }

  setOn(id: string, isOn: boolean): void {
    const rule = this.list.find((running) => running.id === id)?.rule;
    if (rule !== undefined) this.#put(isOn ? rule : { ...rule, isOff: true });
  }

  remove(id: string): void {
    this.#saved.write(this.#saved.read().filter((rule) => idOf(rule) !== id));
  }

  #put(rule: NoticeRule): void {
    this.#saved.write([...new Map(this.#byId).set(idOf(rule), rule).values()]);
  }

  matchesAny(key: Uint8Array, isDelete: boolean): boolean {
    return this.list.some((running) => running.matches(key, isDelete));
  }

  tick(): void {
    for (const running of this.list) {
      running.tick();
      this.#notify(running);
    }
  }

  /** Counts events that have arrived together. Each rule notifies of them at most once. */
  observe(events: readonly MatchedEvent[]): void {
    const nowMs = this.#nowMs();
    for (const running of this.list) {
      for (const event of events) {
        if (running.matches(event.key, event.isDelete)) running.count(event, nowMs);
      }
      this.#notify(running);
    }
  }

  /** Notifies that the rules of a watch may have missed events. Several watches often have the same gap. */
  observeGap(isFed: (rule: NoticeRule) => boolean, revision: number, sessionId: number): void {
    if (!this.enabled.some(isFed) || this.#nowMs() - this.#gapNotifiedMs < COOLDOWN_MS) return;
    this.#gapNotifiedMs = this.#nowMs();
    this.#notifier?.show({ isGap: true, revision, sessionId });
  }

  get waiting(): WaitingNotice[] {
    return this.list.flatMap(({ waiting }) => waiting ?? []);
  }

  /** Takes over the notifications of a window that has closed. The next `tick` shows them. */
  restore(notices: readonly WaitingNotice[]): void {
    for (const notice of notices) this.list.find(({ id }) => id === notice.ruleId)?.restore(notice);
  }

  #notify(running: RunningRule): void {
    const notice = running.takeNotice(this.#nowMs());
    if (notice !== null) this.#notifier?.show(notice);
  }
}

import { type LogEvent, LogEvent_Kind } from '#proto/raftdeck/inspect.ts';
import type { Message } from '#proto/raftdeck/raft.ts';
import type { LogReader } from '../../raft/log.ts';

export const MAX_LOG_EVENTS = 32;

/**
 * Records refused votes and replaced entries, by observing Raft from outside. They are not among the `RaftEvents`,
 * because a refusal is updated when it repeats.
 */
export class LogEvents {
  readonly #nowMs: () => number;
  /** The last index of each candidate whose latest request showed a log that is behind this member's. */
  readonly #behind = new Map<bigint, number>();
  #events: LogEvent[] = [];
  #count = 0;

  /** `nowMs` returns Unix milliseconds. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The latest events, oldest first. */
  get all(): LogEvent[] {
    return [...this.#events];
  }

  voteRequested({ from, index, logTerm }: Message, log: Pick<LogReader, 'isUpToDate'>): void {
    if (log.isUpToDate(index, logTerm)) this.#behind.delete(from);
    else this.#behind.set(from, index);
  }

  /** A member that still has a leader ignores a request, so only the response shows a refusal. */
  voteResponded({ to: member, term, reject }: Message): void {
    const index = this.#behind.get(member);
    if (!reject || index === undefined) return;
    const kind = LogEvent_Kind.VOTE_REFUSED;
    const earlier = this.#events.find(
      (event) => event.kind === kind && event.member === member && event.index === index,
    );
    this.#events = this.#events.filter((event) => event !== earlier);
    this.#add({ kind, term, member, index, count: (earlier?.count ?? 0) + 1 }, earlier?.number);
  }

  replaced(details: Pick<LogEvent, 'term' | 'member' | 'index' | 'count'>): void {
    this.#add({ kind: LogEvent_Kind.ENTRIES_REPLACED, ...details });
  }

  #add(event: Omit<LogEvent, 'number' | 'atMs'>, number = ++this.#count): void {
    this.#events.push({ ...event, number, atMs: this.#nowMs() });
    if (this.#events.length > MAX_LOG_EVENTS) this.#events.shift();
  }
}

import { type Message, MessageType } from '#proto/raftdeck/raft.ts';

/** What a member's log held when its process opened it. */
export interface Restored {
  term: number;
  /** 0n for none. */
  vote: bigint;
  lastIndex: number;
}

/** The promises that a member has made to others, across restarts. Raft's safety depends on them. */
interface Promised {
  /** Highest term that it has acted in. */
  term: number;
  /** Its vote in each term. */
  votes: Map<number, bigint>;
  /** The highest index acknowledged in the latest term that has an acknowledgement. */
  acknowledged: { inTerm: number; index: number };
  /** As leader: its initial commit index, or the latest one that it has validly advanced to. */
  leads: { term: number; commit: number };
}

/** The sender's log. */
export interface SentFrom {
  readonly lastIndex: number;
  /** The latest term passed to the disk. */
  readonly currentTerm: number;
  term(index: number): number | undefined;
}

export type ReportViolation = (property: string, detail: string) => void;

/** Records the promises in the members' messages, and checks them after restarts (Raft thesis, figure 3.1). */
export class MessageInvariants {
  readonly #members = new Map<bigint, Promised>();

  /** `log` is the sender's log, as far as it was passed to the disk. */
  sent(messages: readonly Message[], log: SentFrom, report: ReportViolation): void {
    for (const message of messages) {
      const promised = this.#of(message.from);
      if (message.type === MessageType.VOTE) this.#vote(promised, message, message.from, report);
      else if (message.type === MessageType.VOTE_RESPONSE && !message.reject) {
        this.#vote(promised, message, message.to, report);
      } else if (message.type === MessageType.APPEND_RESPONSE && !message.reject) {
        acknowledge(promised, message, log, report);
      } else if (message.type === MessageType.APPEND) {
        commit(promised, message, log, report);
      }
    }
  }

  /** Checks a change to the member's log in the given term. */
  logged(member: bigint, term: number, lastIndex: number, report: ReportViolation): void {
    const { inTerm, index } = this.#of(member).acknowledged;
    if (term !== inTerm || lastIndex >= index) return;
    report(
      'durable: acknowledged entries',
      `the member truncated ${index}, acknowledged in term ${term}`,
    );
  }

  /** Checks the state that a restarted member has recovered. */
  opened(member: bigint, restored: Restored, report: ReportViolation): void {
    const promised = this.#members.get(member);
    if (promised === undefined) return;
    if (restored.term < promised.term) {
      report(
        'durable: term',
        `the member acted in term ${promised.term} and starts in ${restored.term}`,
      );
    }
    const voted = promised.votes.get(restored.term);
    if (voted !== undefined && voted !== restored.vote) {
      report(
        'durable: vote',
        `the member voted in term ${restored.term} and starts without that vote`,
      );
    }
    const { inTerm, index } = promised.acknowledged;
    // A leader of a later term may have truncated the acknowledged entries.
    if (restored.term > inTerm || restored.lastIndex >= index) return;
    report(
      'durable: acknowledged entries',
      `the member acknowledged ${index} in term ${inTerm} and its log ends at ${restored.lastIndex}`,
    );
  }

  #vote(promised: Promised, { term }: Message, candidate: bigint, report: ReportViolation): void {
    promised.term = Math.max(promised.term, term);
    const other = promised.votes.get(term);
    if (other === undefined) promised.votes.set(term, candidate);
    else if (other !== candidate) {
      report('one vote', `in term ${term} for ${other.toString(16)}, ${candidate.toString(16)}`);
    }
  }

  #of(member: bigint): Promised {
    const known = this.#members.get(member);
    if (known !== undefined) return known;
    const made: Promised = {
      term: 0,
      votes: new Map(),
      acknowledged: { inTerm: 0, index: 0 },
      leads: { term: 0, commit: 0 },
    };
    this.#members.set(member, made);
    return made;
  }
}

function acknowledge(
  promised: Promised,
  { term, index }: Message,
  log: SentFrom,
  report: ReportViolation,
): void {
  // An acknowledgement that waited for the disk may be sent after a later leader has truncated its entries, just as it
  // could have been delayed in the network. It then commits nothing, because that leader's voters had the acknowledged
  // entries.
  if (index > log.lastIndex && term >= log.currentTerm) {
    report(
      'durable: acknowledged entries',
      `the member acknowledges ${index} and has ${log.lastIndex}`,
    );
  }
  promised.term = Math.max(promised.term, term);
  const { inTerm, index: before } = promised.acknowledged;
  if (term < inTerm) return;
  promised.acknowledged = { inTerm: term, index: term > inTerm ? index : Math.max(before, index) };
}

/**
 * Checks that a leader counts replicas only for entries of its own term. Older ones commit with them (thesis 3.6.2).
 */
function commit(
  promised: Promised,
  message: Message,
  log: SentFrom,
  report: ReportViolation,
): void {
  const { leads } = promised;
  if (message.term !== leads.term) {
    promised.leads = { term: message.term, commit: message.commit };
    return;
  }
  if (message.commit <= leads.commit) return;
  leads.commit = message.commit;
  const term = log.term(message.commit);
  if (term === undefined || term === message.term) return;
  const text = `leader of term ${message.term} commits ${message.commit}, which is of term ${term}`;
  report('commitment', text);
}

import { assert } from '#base/assert.ts';
import type { Clock } from '#base/clock.ts';
import { MembershipChange } from '#proto/raftdeck/internal.ts';
import { ConfChange, type Entry, EntryType } from '#proto/raftdeck/raft.ts';
import type { BatchingStateMachine } from '../../apply/state-machine.ts';
import type { RaftNode } from '../../raft/index.ts';
import { decodeEntry } from './entry-codec.ts';
import type { Proposals } from './proposals.ts';
import type { StallGuard } from './stall-guard.ts';

/** etcd's default for --warning-apply-duration. */
const SLOW_APPLY_MS = 100;
/** Another member may need this many times longer for an entry, because it has watchers or less CPU time. */
const PEER_SLOWNESS = 3;
const MAX_EXCUSED_FOR_MS = 10_000;

export interface EntryApplierOptions {
  raft: RaftNode;
  state: BatchingStateMachine;
  proposals: Proposals;
  clock: Clock;
}

/** Applies committed entries to the state, and passes each result to the call that waits for it. */
export class EntryApplier {
  slowApplies = 0;
  readonly #o: EntryApplierOptions;
  readonly #stall: StallGuard;
  /** The latest slow apply. Until `untilMs`, the other members may still be busy with the same entries. */
  #slowApply = { tookMs: 0, untilMs: Number.NEGATIVE_INFINITY };

  constructor(options: EntryApplierOptions, stall: StallGuard) {
    this.#o = options;
    this.#stall = stall;
    options.state.meter.onProgress = () => stall.progress();
  }

  /** Returns the time that a recent large write took from the writes that waited behind it. */
  excusedMs(nowMs: number): number {
    return nowMs < this.#slowApply.untilMs ? this.#slowApply.tookMs : 0;
  }

  apply(entries: readonly Entry[]): void {
    const { state, clock } = this.#o;
    this.#stall.begin();
    // All entries share one batch and one metadata row. Responses are sent asynchronously, after endBatch.
    state.beginBatch();
    for (const entry of entries) this.#applyEntry(entry);
    state.endBatch();
    const tookMs = this.#stall.end();
    if (tookMs > SLOW_APPLY_MS) {
      this.slowApplies++;
      const untilMs = clock.nowMs() + Math.min(PEER_SLOWNESS * tookMs, MAX_EXCUSED_FOR_MS);
      if (untilMs > this.#slowApply.untilMs) this.#slowApply = { tookMs, untilMs };
    }
  }

  #applyEntry(entry: Entry): void {
    const { state, proposals } = this.#o;
    // A snapshot may have overtaken entries that were handed out before it.
    if (entry.index <= state.appliedIndex) return;
    assert(
      entry.index === state.appliedIndex + 1,
      `applying ${entry.index} after ${state.appliedIndex}`,
    );
    if (entry.type === EntryType.CONF_CHANGE) {
      this.#applyConfChange(entry);
    } else if (entry.data.length === 0) {
      state.applyEmpty(entry.index, entry.term);
    } else {
      const request = decodeEntry(entry.data);
      proposals.settle(request.id, state.apply(entry.index, entry.term, request));
    }
  }

  #applyConfChange({ index, term, data }: Entry): void {
    const { state, raft, proposals } = this.#o;
    const change = ConfChange.decode(data);
    // A change that leaves a joint configuration has no context.
    const wanted = change.context.length > 0 ? MembershipChange.decode(change.context) : undefined;
    const kind = change.changes[0]?.type;
    const code =
      wanted !== undefined && kind !== undefined
        ? state.checkMembershipChange(wanted, kind)
        : undefined;
    if (code !== undefined) {
      state.applyEmpty(index, term);
      proposals.settle(wanted?.id ?? 0n, { ok: false, code, revision: state.revision });
      return;
    }
    // A promotion keeps the stored member record, which may be newer than the proposer's.
    const member = wanted?.promote === true ? undefined : wanted?.member;
    state.applyConfChange(index, term, raft.applyConfChange(change), member);
    proposals.settle(wanted?.id ?? 0n, { ok: true, response: {}, revision: state.revision });
  }
}

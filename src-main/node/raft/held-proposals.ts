import type { Message } from '#proto/raftdeck/raft.ts';
import { ENTRY_OVERHEAD_BYTES } from './log.ts';

/**
 * The maximum bytes of proposals that wait for a leader. Further ones are dropped, but the first is always accepted.
 */
export const MAX_HELD_BYTES: number = 8 * 1024 * 1024;

/**
 * Holds forwarded proposals during a change of leader. If they were dropped, their clients would wait until they time
 * out. Each proposal is released at most once, so this cannot apply one twice.
 */
export class HeldProposals {
  #messages: Message[] = [];
  #bytes = 0;
  /** Ticks since the oldest proposal arrived. */
  #age = 0;

  get isEmpty(): boolean {
    return this.#messages.length === 0;
  }

  add(message: Message): void {
    let bytes = 0;
    for (const { data } of message.entries) bytes += data.length + ENTRY_OVERHEAD_BYTES;
    if (!this.isEmpty && this.#bytes + bytes > MAX_HELD_BYTES) return;
    this.#messages.push(message);
    this.#bytes += bytes;
  }

  take(): Message[] {
    const messages = this.#messages;
    this.#messages = [];
    this.#bytes = 0;
    this.#age = 0;
    return messages;
  }

  /** Drops the proposals if no leader has appeared within `limitTicks`. */
  tick(limitTicks: number): void {
    if (this.isEmpty) return;
    this.#age++;
    if (this.#age > limitTicks) this.take();
  }
}

import { DisposableStore } from '#base/disposable.ts';
import type { LogLine } from '#contract/logs/logs.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { ItemSize, StreamSink, StreamSource } from '../session/stream.ts';

/** The maximum number of lines per stream item. */
const MAX_LINES = 500;
/** Approximate size of a line, excluding its message and fields. */
const LINE_OVERHEAD_BYTES = 64;

/**
 * Streams the newest `tail` lines of each node in time order, then new lines as they are written. It buffers nothing
 * while paused: on resume it reads the nodes' ring buffers, so lines that those have dropped are lost.
 */
export class LogFollower implements StreamSource {
  readonly #supervisor: ClusterSupervisor;
  readonly #sink: StreamSink<LogLine[]>;
  readonly #lastSeq = new Map<string, number>();
  readonly #subscriptions = new DisposableStore();
  #paused = false;
  #disposed = false;

  constructor(supervisor: ClusterSupervisor, tail: number, sink: StreamSink<LogLine[]>) {
    this.#supervisor = supervisor;
    this.#sink = sink;
    void this.#begin(tail);
  }

  async #begin(tail: number): Promise<void> {
    const names = this.#supervisor.definition.nodes.map((node) => node.name);
    const logs = names.map((name) => ({ name, log: this.#supervisor.logs(name) }));
    // Logs without a subscriber are polled only occasionally, so catch up first.
    await Promise.all(logs.map(({ log }) => log.poll()));
    if (this.#disposed) return;
    const history: LogLine[] = [];
    for (const { name, log } of logs) {
      this.#lastSeq.set(name, log.query({ limit: 1 })[0]?.seq ?? 0);
      if (tail > 0) history.push(...log.query({ limit: tail }));
      this.#subscriptions.add(log.onLines((lines) => this.#onLines(name, lines)));
    }
    history.sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
    // An empty first item signals that the stream is open.
    this.#push(history, true);
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    for (const [name, afterSeq] of this.#lastSeq) {
      const missed = this.#supervisor.logs(name).query({ afterSeq });
      if (missed.length > 0) this.#onLines(name, missed);
    }
  }

  dispose(): void {
    this.#disposed = true;
    this.#subscriptions.dispose();
  }

  #onLines(name: string, lines: readonly LogLine[]): void {
    if (this.#paused) return;
    const last = this.#lastSeq.get(name) ?? 0;
    const fresh = lines.filter((line) => line.seq > last);
    const newest = fresh.at(-1);
    if (newest === undefined) return;
    this.#lastSeq.set(name, newest.seq);
    this.#push(fresh);
  }

  #push(lines: readonly LogLine[], evenIfEmpty = false): void {
    if (lines.length === 0 && evenIfEmpty) this.#sink.push([]);
    for (let i = 0; i < lines.length; i += MAX_LINES)
      this.#sink.push(lines.slice(i, i + MAX_LINES));
  }
}

export function sizeOfLogLines(lines: readonly LogLine[]): ItemSize {
  let bytes = 0;
  for (const line of lines) {
    bytes += LINE_OVERHEAD_BYTES + line.message.length;
    for (const value of Object.values(line.fields)) {
      bytes += typeof value === 'string' ? value.length : LINE_OVERHEAD_BYTES;
    }
  }
  return { count: Math.max(1, lines.length), bytes };
}

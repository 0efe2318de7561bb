import { Call } from '#api/call.svelte.ts';
import { type ContractClient, errorText } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { LogLine } from '#contract/logs/logs.ts';
import type { LogBuffer } from './log-buffer.svelte.ts';

/** The number of lines read per node when the view opens. */
const TAIL_LINES = 1_000;

/** The number of older lines per request. */
const OLDER_LINES = 2_000;

/** Streams log lines into the buffer. After an error it reconnects and starts again from the tail. */
export class LogStream {
  error = $state<string | null>(null);
  readonly readingOlder = new Call();
  readonly #buffer: LogBuffer;
  readonly #task = new Task();

  readonly #readOlder: (node: string, beforeSeq: number) => Promise<LogLine[]>;

  constructor(client: ContractClient, clusterId: string, buffer: LogBuffer) {
    this.#buffer = buffer;
    this.#readOlder = (node, beforeSeq) =>
      client.call('logs.older', { clusterId, node, beforeSeq, limit: OLDER_LINES });
    let isFirst = true;
    const input = { clusterId, tail: TAIL_LINES };
    this.#task.follow(client, 'logs.follow', input, {
      onItems: (items) => {
        // A new stream repeats the tail, so drop the lines already received.
        if (isFirst) buffer.restart();
        isFirst = false;
        this.error = null;
        for (const lines of items) buffer.appendLines(lines);
      },
      onEnd: (error) => {
        isFirst = true;
        this.error = error === null ? '' : errorText(error);
      },
    });
  }

  /** Loads older lines for the node that limits the start of the list. */
  async older(): Promise<void> {
    const begin = this.#buffer.begin;
    if (begin === null || this.readingOlder.isRunning) return;
    const result = await this.readingOlder.read(() => this.#readOlder(begin.node, begin.seq));
    if (result.ok) this.#buffer.takeOlder(begin.node, result.value);
  }

  dispose(): void {
    this.#task.cancel();
  }
}

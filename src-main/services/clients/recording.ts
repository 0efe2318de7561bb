import { randomUUID } from 'node:crypto';
import type { RecordingState } from '../../contract/clients/rows.ts';
import { NodeCalls, type NodeSource } from './node-calls.ts';
import { type RecordedRequest, requestsOf } from './recorded-request.ts';

/** A node stops recording after this long without a read, so that a crashed app leaves nothing switched on. */
const HOLD_MS = 15_000;
const LIMITS = { timeoutMs: 5_000 };

/** One recording: it switches the nodes' recorders on with its first read, and off with its last. */
export class Recording {
  readonly #source: NodeSource;
  readonly #calls: NodeCalls;
  readonly #reader = randomUUID();
  /** The number of each node's next record. */
  readonly #positions = new Map<string, number>();
  #arrived: RecordedRequest[][] = [];
  #dropped = 0;
  #interruptions = 0;

  constructor(source: NodeSource) {
    this.#source = source;
    this.#calls = new NodeCalls(source);
  }

  /** Null until every running node records or has failed to. */
  state(): RecordingState | null {
    const nodes = this.#calls.coverage();
    return nodes && { nodes, dropped: this.#dropped, interruptions: this.#interruptions };
  }

  /** Returns the requests since the last read, oldest first. */
  async read(): Promise<RecordedRequest[]> {
    await this.#calls.round((name, url) => this.#readNode(name, url, HOLD_MS));
    return this.#take();
  }

  /** Returns the last requests. */
  async stop(): Promise<RecordedRequest[]> {
    await this.#calls.settled();
    await this.#calls.round((name, url) => this.#readNode(name, url, 0));
    await this.#calls.settled();
    return this.#take();
  }

  async #readNode(name: string, url: string, holdMs: number): Promise<void> {
    const from = this.#positions.get(name) ?? 0;
    const request = { reader: this.#reader, holdMs, from };
    const response = await this.#source.etcd.recordedRequests(url, request, LIMITS);
    this.#arrived.push(requestsOf(name, response));
    this.#positions.set(name, response.next);
    this.#dropped += response.dropped;
    if (response.isNewReader && from > 0) this.#interruptions++;
  }

  #take(): RecordedRequest[] {
    const requests = this.#arrived.splice(0).flat();
    return requests.sort((a, b) => a.record.endMs - b.record.endMs);
  }
}

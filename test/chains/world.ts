/** The cluster, the app and the model of one chain, and what other clients do to the cluster. */
import { type Random, seededRandom } from '#base/prng.ts';
import { MAX_BULK_BYTES, MAX_BULK_OPS } from '#services/keys/bulk-change.ts';
import { Cluster } from './cluster.ts';
import { Model, type Operation } from './model.ts';
import { type Command, type Result, Terminal } from './terminal.ts';

export const FOLDERS = ['a/', 'b/', 'c/'];
export const LEASES = [1n, 2n, 3n];
/** Above these numbers of revisions, the app reads the history in other ways. */
const LONG_HISTORIES = [130, 130, 130, 1_010];
const LARGE_DATABASE_BYTES = 1024 ** 3;
/** Six such values do not fit into one transaction. */
const HEAVY_PADDING = ' '.repeat(MAX_BULK_BYTES / 5);

export class World {
  /** The steps so far and their output, for the report of a failure. */
  readonly transcript: string[] = [];
  readonly random: Random;
  readonly cluster: Cluster;
  readonly terminal: Terminal;
  readonly model = new Model();
  /** The keys of each folder. */
  readonly names: string[];
  readonly isPlain: boolean;
  /** The chain starts with more operations than are kept. */
  readonly isCrowded: boolean;
  hasFaults = true;
  readonly #padding: string;
  #commitsSeen = 0;

  /**
   * Most chains have a few keys and a low limit per transaction, which is quick. Some fill transactions with keys or with
   * bytes. A plain chain has only bulk commands and a short, complete history.
   */
  constructor(seed: number, isPlain: boolean) {
    this.random = seededRandom(seed);
    this.isPlain = isPlain;
    const roll = this.random.below(20);
    const [isLarge, isHeavy] = [roll === 0, !isPlain && seed % 50 === 0 && roll > 0];
    this.isCrowded = seed % 20 === 3 && !isLarge;
    this.names = Array.from({ length: isLarge ? 200 : 6 }, (_, i) => `${100 + i}`);
    this.#padding = isHeavy ? HEAVY_PADDING : '';
    const maxTxnOps = isLarge || isHeavy ? MAX_BULK_OPS : this.pick([2, 4]);
    const databaseBytes = isPlain ? 1 : this.pick([1, LARGE_DATABASE_BYTES]);
    this.cluster = new Cluster({ maxTxnOps, databaseBytes }, LEASES);
    const copy = isPlain || this.random.below(2) === 0 ? null : this.cluster.connect(0);
    this.terminal = new Terminal(this.cluster.connect(this.pick([0, 100])), copy);
  }

  /** While this holds, no other client deletes keys, because nothing could distinguish that from the lost deletion. */
  get hasUnsettled(): boolean {
    return this.model.operations.some(({ isUnsettled }) => isUnsettled);
  }

  beginStep(): void {
    this.absorb(null);
    this.model.beginStep();
  }

  /** Compacts the history, or lets it grow, each with a chance of one in `odds`. */
  age(odds: number): void {
    const roll = this.random.below(odds);
    if (roll === 0) this.compact(this.cluster.revision - this.pick([0, 0, 1, 2, 5]));
    if (roll === 1) this.growHistory();
  }

  growHistory(): void {
    const revisions = this.pick(LONG_HISTORIES);
    this.transcript.push(`(${revisions} revisions elsewhere)`);
    this.cluster.writeElsewhere(revisions);
  }

  compact(revision: number): void {
    this.transcript.push(`(compacted at ${revision} of ${this.cluster.revision})`);
    this.cluster.compact(revision);
    this.model.noteCompaction(this.cluster.compactedAt);
  }

  async run(command: Command): Promise<Result> {
    const result = await this.terminal.run(command);
    this.transcript.push(`${result.out}${result.err}${result.error ?? ''}`.trimEnd());
    return result;
  }

  /** Passes the cluster's new commits to the model. */
  absorb(running: Operation | null): void {
    for (const commit of this.cluster.log.slice(this.#commitsSeen)) {
      const author = commit.endedLease ? `the end of lease ${commit.endedLease}` : 'another client';
      if (!commit.isByApp && commit.rows.size > 0 && this.#commitsSeen > 0) {
        this.transcript.push(`(${author} changed ${[...commit.rows.keys()]})`);
      }
      this.model.apply(commit, running);
    }
    this.#commitsSeen = this.cluster.log.length;
  }

  put(key: string): void {
    this.cluster.write(key, { value: this.value(), lease: this.pickLease() });
  }

  pickLease(): bigint {
    return this.pick([0n, 0n, ...LEASES.filter((id) => this.cluster.hasLease(id))]);
  }

  value(): string {
    return `v${this.random.below(1_000_000)}${this.#padding}`;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)] as T;
  }
}

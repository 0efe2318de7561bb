/** A random store with leases, on which one plan is judged. */
import { type Random, seededRandom } from '#base/prng.ts';
import { Cluster, type Row } from '../cluster.ts';
import { type Command, type Result, Terminal } from '../terminal.ts';

/** One folder's name starts with another's, and one has a subfolder. */
export const FOLDERS = ['a/', 'ab/', 'b/'];
export const NAMES = ['1', '2', '3', 'x/4'];
export const KEYS = FOLDERS.flatMap((folder) => NAMES.map((name) => folder + name));
export const LEASES = [1n, 2n, 3n];
/** Above the size at which the app stops replaying long histories. */
const LARGE_DATABASE_BYTES = 1024 ** 3;

/** The keys that change together, and what the model says they become. */
export interface Unit {
  rows: Map<string, Row>;
  /** The key of a copy that must stay as it was previewed. */
  source?: string;
  /** The model also accepts that the preview leaves this unit out. */
  isOptional?: boolean;
}

/** One bulk change as the user would start it, and its predicted result. */
export interface Trial {
  title: string;
  /** Null if the change must be refused. */
  units: Unit[] | null;
  isNamed(key: string): boolean;
  /** Returns the keys that the preview says are written. */
  preview(): Promise<string[]>;
  run: Command;
}

export class Scene {
  readonly transcript: string[] = [];
  readonly random: Random;
  readonly isLarge: boolean;
  readonly cluster: Cluster;
  readonly terminal: Terminal;
  #values = 0;

  constructor(seed: number) {
    this.random = seededRandom(seed);
    this.isLarge = seed % 2 === 0;
    const databaseBytes = this.isLarge ? LARGE_DATABASE_BYTES : 1;
    this.cluster = new Cluster({ maxTxnOps: this.pick([4, 128]), databaseBytes }, LEASES);
    this.terminal = new Terminal(this.cluster.connect(this.pick([0, 100])), null);
  }

  /** Returns the existing keys at a revision, by default the current one. */
  rows(revision = this.cluster.revision): Map<string, NonNullable<Row>> {
    const commits = this.cluster.log.filter((commit) => commit.revision <= revision);
    const latest = new Map(commits.flatMap(({ rows }) => [...rows]));
    return new Map([...latest].flatMap(([key, row]) => (row === null ? [] : [[key, row]])));
  }

  /** Writes as another client. */
  write(key: string, row: Row): void {
    this.transcript.push(`(${key}: ${row === null ? 'deleted' : `${row.value}@${row.lease}`})`);
    this.cluster.write(key, row);
  }

  /** Returns a value that no key has had. */
  newValue(): string {
    return `v${++this.#values}`;
  }

  /** Returns one of few values, so that keys are often equal. */
  commonValue(): string {
    return this.pick(['one', 'two', 'three']);
  }

  pickLease(): bigint {
    return this.pick([0n, 0n, 0n, 0n, ...LEASES.filter((id) => this.cluster.hasLease(id))]);
  }

  oneIn(odds: number): boolean {
    return this.random.below(odds) === 0;
  }

  some<T>(choices: readonly T[]): T[] {
    return choices.filter(() => !this.oneIn(3));
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)] as T;
  }

  async run(command: Command): Promise<Result> {
    const result = await this.terminal.run(command);
    this.transcript.push(`${result.out}${result.err}${result.error ?? ''}`.trimEnd());
    return result;
  }
}

export function unitOf(key: string, row: Row): Unit {
  return { rows: new Map([[key, row]]) };
}

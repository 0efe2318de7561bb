import { Chance } from '../chance.ts';
import type { SimCluster } from '../cluster.ts';
import type { RunOptions } from '../run.ts';
import { FAULTS } from './fault-kinds.ts';

const MAX_CONCURRENT = 4;

/** Restricts the faults. Fewer faults give a shorter trace. */
export type FaultOptions = Pick<RunOptions, 'without' | 'only' | 'mostFaults'>;

/** Injects overlapping faults drawn from the seed, and removes each after a while. */
export class Nemesis {
  readonly kinds: string[];
  /** All fault kinds that the seed drew, so that excluding one does not change the others. */
  readonly #drawn: string[];
  readonly #cluster: SimCluster;
  readonly #chance: Chance;
  readonly #everyMs: number;
  readonly #lastsMs: number;
  readonly #undo = new Set<() => void>();
  #stopped = false;
  readonly #options: FaultOptions;
  /** The numbers of the faults that were injected. */
  readonly struck: number[] = [];
  /** The number of the next fault, whether or not it is injected. */
  #number = 0;

  constructor(cluster: SimCluster, options: FaultOptions = {}) {
    this.#cluster = cluster;
    this.#options = options;
    const chance = Chance.of(cluster.seed, 'nemesis');
    this.#chance = chance;
    // A small set of fault kinds exposes bugs that all of them together would hide.
    const all = Object.keys(FAULTS);
    this.#drawn = chance.happens(0.3) ? all : chance.some(all, 1, 5);
    this.kinds = this.#drawn.filter((kind) => options.without?.includes(kind) !== true);
    this.#everyMs = chance.pick([500, 2_000, 6_000]) ?? 2_000;
    this.#lastsMs = chance.pick([1_000, 4_000, 15_000]) ?? 4_000;
  }

  get faults(): number {
    return this.struck.length;
  }

  start(): void {
    this.#later();
  }

  stop(): void {
    this.#stopped = true;
    for (const undo of [...this.#undo]) undo();
    const { network, members } = this.#cluster;
    network.heal();
    for (const member of members) {
      member.disk.heal();
      member.process.disarm();
      member.diesAtImport = false;
      if (member.process.paused) member.process.resume();
    }
  }

  #later(): void {
    const { mostFaults = Number.POSITIVE_INFINITY } = this.#options;
    if (this.#stopped || this.faults >= mostFaults || this.kinds.length === 0) return;
    this.#cluster.world.after(this.#chance.around(this.#everyMs), () => {
      if (this.#stopped) return;
      this.#strike();
      this.#later();
    });
  }

  #strike(): void {
    const number = this.#number++;
    // Each fault has its own random source, so that it is independent of the others.
    const chance = Chance.of(this.#cluster.seed, `fault ${number}`);
    const kind = chance.pick(this.#drawn) ?? '';
    const fault = this.kinds.includes(kind) ? FAULTS[kind] : undefined;
    if (fault === undefined || this.#cluster.running().length === 0) return;
    if (this.#undo.size >= MAX_CONCURRENT) return;
    if (this.#options.only?.includes(number) === false) return;
    this.struck.push(number);
    const undo = fault(this.#cluster, chance);
    const lastsMs = chance.around(this.#lastsMs);
    if (undo === undefined) return;
    const once = () => {
      if (!this.#undo.delete(once)) return;
      this.#cluster.recorder.trace(`fault ${kind} ends`);
      undo();
    };
    this.#undo.add(once);
    this.#cluster.world.after(lastsMs, once);
  }
}

/** Formats the cells of the published tables. A cell is undefined if any of its samples are missing. */
import { median, pairedRatio, spread } from '../measure/statistics.ts';
import type { Cell } from './publish.ts';
import { type Results, withUnit } from './table.ts';

/** The samples of one workload. */
export class Cells {
  readonly #results: Results;
  readonly #id: string;

  constructor(results: Results, id: string) {
    this.#results = results;
    this.#id = id;
  }

  get title(): Cell {
    return this.#results.measurements.get(this.#id)?.title;
  }

  format(engine: string, text: (values: number[]) => Cell): Cell {
    const values = this.#results.of(this.#id, engine).map(({ value }) => value);
    return values.length > 0 && values.every(Number.isFinite) ? text(values) : undefined;
  }

  median(engine = 'raftdeck'): Cell {
    const unit = this.#results.measurements.get(this.#id)?.unit ?? '';
    return this.format(engine, (values) => withUnit(median(values), unit));
  }

  medianAndSpread(engine: string): Cell {
    return this.format(
      engine,
      (values) => `${this.median(engine)} ±${Math.round(spread(values) * 100)}%`,
    );
  }

  ratio(engine = 'raftdeck', other = 'etcd', decimals = 2): Cell {
    return this.format(engine, (ours) =>
      this.format(other, (theirs) => {
        const ratio = pairedRatio(ours, theirs);
        return Number.isFinite(ratio) ? `${ratio.toFixed(ratio < 10 ? decimals : 1)}x` : undefined;
      }),
    );
  }

  /** Returns the ratio to etcd, followed by our own result. */
  comparison(): Cell {
    const ratio = this.ratio();
    return ratio && `${ratio} (${this.median()})`;
  }

  /** Returns each engine's CPU time per request. */
  cpu(...engines: string[]): Cell {
    const times = engines.map((engine) =>
      median(this.#results.of(this.#id, engine).map((one) => one.cpuUsPerOperation ?? Number.NaN)),
    );
    if (!times.every(Number.isFinite)) return undefined;
    return times
      .map((us) => (us < 1000 ? `${us.toFixed(0)} µs` : `${(us / 1000).toFixed(1)} ms`))
      .join(', ');
  }
}

/** Formats the cells of the published tables. A cell is undefined if any of its samples are missing. */
import { median, pairedRatio, ratioOfMedians, spread } from '../measure/statistics.ts';
import type { Cell } from './publish.ts';
import { cpuTimesOf, type Results, withUnit } from './table.ts';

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
    return this.format(engine, (values) =>
      values.length === 1
        ? this.median(engine)
        : `${this.median(engine)} ±${Math.round(spread(values) * 100)}%`,
    );
  }

  /** For a row that also shows both medians, which this ratio always agrees with. */
  ratioOfMedians(engine: string, other: string): Cell {
    return this.#ratio(engine, other, ratioOfMedians);
  }

  /** Divides an engine's median by our median of another workload. */
  ratioTo(baseline: Cells, engine: string): Cell {
    return this.format(engine, (ours) =>
      baseline.format('raftdeck', (theirs) => formatRatio(ratioOfMedians(ours, theirs))),
    );
  }

  /** Returns the median of each round's ratio to etcd. It is only for rows that do not show etcd's result. */
  pairedRatio(): Cell {
    return this.#ratio('raftdeck', 'etcd', pairedRatio);
  }

  /** Returns the ratio to etcd, followed by our own result. */
  comparison(): Cell {
    const ratio = this.pairedRatio();
    return ratio && `${ratio} (${this.median()})`;
  }

  cpuRatio(engine: string, other: string): Cell {
    const timesOf = (name: string) => cpuTimesOf(this.#results.of(this.#id, name));
    return this.#ratio(engine, other, () => ratioOfMedians(timesOf(engine), timesOf(other)));
  }

  #ratio(engine: string, other: string, divide: (a: number[], b: number[]) => number): Cell {
    return this.format(engine, (ours) =>
      this.format(other, (theirs) => formatRatio(divide(ours, theirs))),
    );
  }
}

function formatRatio(ratio: number): Cell {
  return Number.isFinite(ratio) ? `${ratio.toFixed(ratio < 10 ? 2 : 1)}x` : undefined;
}

import { median, ratioOfMedians, spread } from '../measure/statistics.ts';
import type { Measurement, Sample } from '../workloads.ts';

/** All samples of a benchmark, by workload and server, with one sample per round. */
export class Results {
  readonly measurements = new Map<string, Measurement>();
  readonly #samples = new Map<string, Map<string, Sample[]>>();

  add(measurement: Measurement, engine: string, sample: Sample): void {
    this.measurements.set(measurement.id, measurement);
    const byEngine = this.#samples.get(measurement.id) ?? new Map<string, Sample[]>();
    this.#samples.set(measurement.id, byEngine);
    byEngine.set(engine, [...(byEngine.get(engine) ?? []), sample]);
  }

  of(id: string, engine: string): Sample[] {
    return this.#samples.get(id)?.get(engine) ?? [];
  }

  toJson(): Record<string, Record<string, Sample[]>> {
    return Object.fromEntries(
      [...this.#samples].map(([id, byEngine]) => [id, Object.fromEntries(byEngine)]),
    );
  }
}

export function markdown(head: string[], rows: (string | undefined)[][]): string {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

/** Returns a Markdown table of our results, the other servers' results, and the ratio of our median to each. */
export function markdownTable(results: Results, engines: readonly string[]): string {
  const [ours = '', ...others] = engines;
  const head = ['workload', ...engines, ...others.map((name) => `${ours} / ${name}`)];
  const lines: string[][] = [];
  for (const measurement of results.measurements.values()) {
    const samples = engines.map((name) => results.of(measurement.id, name));
    const ratios = samples.slice(1).map((theirs) => ratioOf(samples[0] ?? [], theirs));
    const cells = samples.map((list) => cellOf(measurement, list));
    lines.push([
      measurement.title,
      ...cells,
      ...ratios.map((ratio, i) => {
        const cpu = ratioOfMedians(cpuTimesOf(samples[0] ?? []), cpuTimesOf(samples[i + 1] ?? []));
        const ofCpu = Number.isFinite(cpu) ? `, ${cpu.toFixed(2)}x CPU` : '';
        return ratio === undefined ? '' : `${ratio.toFixed(2)}x${ofCpu}`;
      }),
    ]);
  }
  return markdown(head, lines);
}

function ratioOf(ours: Sample[], theirs: Sample[]): number | undefined {
  if (ours.length === 0 || theirs.length === 0) return undefined;
  return ratioOfMedians(valuesOf(ours), valuesOf(theirs));
}

export function cpuTimesOf(samples: Sample[]): number[] {
  return samples.map(({ cpuUsPerOperation }) => cpuUsPerOperation ?? Number.NaN);
}

function valuesOf(samples: Sample[]): number[] {
  return samples.map(({ value }) => value);
}

function cellOf({ unit }: Measurement, samples: Sample[]): string {
  if (samples.length === 0) return '';
  const values = valuesOf(samples);
  const figure = withUnit(median(values), unit);
  const parts = [values.length === 1 ? figure : `${figure} ±${Math.round(spread(values) * 100)}%`];
  const of = (pick: (sample: Sample) => number | undefined): number =>
    median(samples.map((sample) => pick(sample) ?? Number.NaN));
  if (samples[0]?.p50Ms !== undefined) {
    parts.push(`p50 ${compact(of((s) => s.p50Ms))}`, `p99 ${compact(of((s) => s.p99Ms))} ms`);
  }
  if (samples[0]?.cpuUsPerOperation !== undefined) {
    parts.push(`${compact(of((s) => s.cpuUsPerOperation))} µs CPU`);
  }
  return parts.join(', ');
}

export function withUnit(value: number, unit: string): string {
  return `${compact(value)}${unit.startsWith('/') ? '' : ' '}${unit}`;
}

/** Formats a number with about three significant digits, using "k" for thousands. */
export function compact(value: number): string {
  if (Number.isNaN(value)) return '?';
  if (value >= 10_000) return `${(value / 1000).toFixed(1)}k`;
  if (value >= 100) return value.toFixed(0);
  return value >= 10 ? value.toFixed(1) : value.toFixed(2);
}

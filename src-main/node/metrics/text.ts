import type { LatencyHistogram } from './latency-histogram.ts';

const MS_PER_S = 1_000;

type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [labels: Labels, value: number];

/** Builds Prometheus text format 0.0.4. Label values are not escaped, because none of ours needs it. */
export class MetricsText {
  /** Omits the comments, the empty buckets and the counts of calls that are zero, which are most of the text. */
  readonly isMinimal: boolean;
  #text = '';

  constructor(isMinimal = false) {
    this.isMinimal = isMinimal;
  }

  add(name: string, type: 'gauge' | 'counter', help: string, value: number): void {
    this.addAll(name, type, help, [[{}, value]]);
  }

  addAll(name: string, type: 'gauge' | 'counter', help: string, samples: Iterable<Sample>): void {
    this.#head(name, type, help);
    for (const [labels, value] of samples) this.#line(name, labels, value);
  }

  /** Adds histograms in seconds, one per set of labels. */
  addTimes(
    name: string,
    help: string,
    histograms: Iterable<readonly [Labels, LatencyHistogram]>,
  ): void {
    this.#head(name, 'histogram', help);
    for (const [labels, histogram] of histograms) this.#addTimes(name, labels, histogram);
  }

  toString(): string {
    return this.#text;
  }

  #addTimes(name: string, labels: Labels, { boundsMs, counts, sumMs }: LatencyHistogram): void {
    let count = 0;
    for (let i = 0; i < counts.length; i++) {
      if (this.isMinimal && counts[i] === 0) continue;
      count += counts[i] as number;
      const bound = boundsMs[i];
      const le = bound === undefined ? '+Inf' : String(bound / MS_PER_S);
      this.#line(`${name}_bucket`, { ...labels, le }, count);
    }
    this.#line(`${name}_sum`, labels, sumMs / MS_PER_S);
    this.#line(`${name}_count`, labels, count);
  }

  #head(name: string, type: string, help: string): void {
    if (!this.isMinimal) this.#text += `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
  }

  #line(name: string, labels: Labels, value: number): void {
    const pairs = Object.entries(labels).map(([label, of]) => `${label}="${of}"`);
    this.#text += `${name}${pairs.length === 0 ? '' : `{${pairs.join()}}`} ${value}\n`;
  }
}

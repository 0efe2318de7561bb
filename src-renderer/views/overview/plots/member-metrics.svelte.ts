import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { MemberSeries } from '#contract/diagnosis/diagnosis.ts';
import { roundsOf } from './rounds.ts';

/** The minimum span of the time axis, so that a new line grows in from the right. */
const MIN_SPAN_MS = 30_000;
/** The interval between the scrapes of a cluster that is shown. */
const SCRAPE_MS = 5_000;

/** The recent metrics of every member, for the figures and the plots. */
export class MemberMetrics extends ClusterModel<Pick<ContractClient, 'call'>> {
  series = $state.raw<readonly MemberSeries[]>([]);
  /** When the series were read, on the clock of their points. Null before the first read has ended. */
  readAtMs = $state<number | null>(null);
  /** Unlike the call's own error, it stays during the next poll. */
  failure = $state<string | null>(null);
  readonly rounds = $derived(roundsOf(this.series));
  readonly range = $derived.by(() => {
    const times = this.series.flatMap(({ points }) => points.map(({ atMs }) => atMs));
    // The lines reach the right edge unless a scrape is overdue.
    const toX = Math.max((this.readAtMs ?? 0) - SCRAPE_MS, ...times);
    return { fromX: Math.min(toX - MIN_SPAN_MS, ...times), toX };
  });
  readonly #reading = new Call();

  async read(atMs: number): Promise<void> {
    const input = { clusterId: this.clusterId };
    const result = await this.#reading.read(() => this.client.call('diagnosis.series', input));
    if (result.ok) this.series = result.value;
    else if (result.error === null) return;
    this.failure = this.#reading.errorText || null;
    this.readAtMs = atMs;
  }
}

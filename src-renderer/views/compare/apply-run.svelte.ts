import type { ContractClient } from '#api/client.ts';
import { CallCheckedRun } from '#components/operations/call-checked-run.ts';
import type { Handlers } from '#components/operations/change-run.svelte.ts';
import type { ComparePreview, CompareSelection, SideName } from '#contract/compare/compare.ts';
import { COMPARE_KINDS, type CompareKind } from '#contract/compare/kinds.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';

const SAMPLE_KEYS = 50;

export type Effect = 'create' | 'overwrite' | 'delete';

export interface ApplyChoice {
  to: SideName;
  selection: CompareSelection;
  /** The effects that are offered, and whether each is ticked at first. */
  effects: Partial<Record<Effect, boolean>>;
  skipsTerminating?: true | undefined;
}

/** Previews, applies and undoes differences. */
export class ApplyRun extends CallCheckedRun<ComparePreview> {
  effects = $state<ApplyChoice['effects']>({});
  includesLeased = $state(false);
  protected override readonly writeAction = 'compare.apply';
  readonly #target: { id: string; clusterId: string } & Pick<
    ApplyChoice,
    'to' | 'selection' | 'skipsTerminating'
  >;

  /** `id` is the comparison, and `clusterId` the cluster that is written. */
  constructor(client: ContractClient, id: string, clusterId: string, choice: ApplyChoice) {
    super(client, clusterId);
    const { to, selection, skipsTerminating } = choice;
    this.#target = { id, clusterId, to, selection, skipsTerminating };
    this.effects = choice.effects;
    this.startCheck();
  }

  effectOf(kind: CompareKind): Effect {
    if (kind === 'changed') return 'overwrite';
    return kind === this.#target.to ? 'delete' : 'create';
  }

  /** The kinds of differences that will be applied. */
  get kinds(): CompareKind[] {
    return COMPARE_KINDS.filter((kind) => this.effects[this.effectOf(kind)] === true);
  }

  get leased(): number {
    return this.kinds.reduce((sum, kind) => sum + (this.check?.[kind].leased ?? 0), 0);
  }

  get writes(): number {
    const keys = this.kinds.reduce((sum, kind) => sum + (this.check?.[kind].keys ?? 0), 0);
    return this.includesLeased ? keys : keys - this.leased;
  }

  /** The number of previewed differences that the user's choices leave out. */
  get omitted(): number {
    return (
      COMPARE_KINDS.reduce((sum, kind) => sum + (this.check?.[kind].keys ?? 0), 0) - this.writes
    );
  }

  protected readPreview(signal: AbortSignal): Promise<ComparePreview> {
    const { id, selection, to, skipsTerminating } = this.#target;
    return this.client.call(
      'compare.preview',
      { id, selection, to, skipsTerminating, limit: SAMPLE_KEYS },
      { signal },
    );
  }

  protected openRun(_revision: number, handlers: Handlers<BulkProgress>): void {
    const { kinds, includesLeased } = this;
    const input = { ...this.#target, kinds, includesLeased, stays: true };
    this.task.run(this.client, 'compare.apply', input, handlers);
  }
}

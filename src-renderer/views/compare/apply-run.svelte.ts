import type { ContractClient } from '#api/client.ts';
import { CallCheckedRun } from '#components/operations/call-checked-run.ts';
import type { Handlers } from '#components/operations/change-run.svelte.ts';
import type { ApplyCheck, CompareSelection, SideName } from '#contract/compare/compare.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { PlannedWrite } from '#contract/keys/plan.ts';

export interface ApplyChoice {
  to: SideName;
  selection: CompareSelection;
  /** The kinds of write that are offered, and whether each is ticked at first. */
  effects: Partial<Record<PlannedWrite, boolean>>;
  skipsTerminating?: true | undefined;
}

/** Previews, applies and undoes differences. */
export class ApplyRun extends CallCheckedRun<ApplyCheck> {
  readonly offered: PlannedWrite[];
  protected override readonly writeAction = 'compare.apply';
  readonly #target: { id: string } & Pick<ApplyChoice, 'to' | 'selection'>;

  /** `id` is the comparison, and `clusterId` the cluster that is written. */
  constructor(client: ContractClient, id: string, clusterId: string, choice: ApplyChoice) {
    super(client, clusterId);
    const { to, selection, skipsTerminating, effects } = choice;
    this.#target = { id, to, selection };
    this.offered = Object.keys(effects) as PlannedWrite[];
    const { add, change: overwrite } = effects;
    this.setRules({ skipsNew: !add, overwrite, delete: effects.delete, skipsTerminating });
  }

  allow(write: PlannedWrite, isOn: boolean): void {
    const rules = {
      add: { skipsNew: !isOn },
      change: { overwrite: isOn },
      delete: { delete: isOn },
    };
    this.setRules(rules[write]);
  }

  protected readPreview(signal: AbortSignal): Promise<ApplyCheck> {
    const input = { ...this.#target, rules: this.rules };
    return this.client.call('compare.applyCheck', input, { signal });
  }

  protected openRun(_revision: number, handlers: Handlers<BulkProgress>): void {
    const input = { ...this.#target, clusterId: this.clusterId, rules: this.rules, stays: true };
    this.task.run(this.client, 'compare.apply', input, handlers);
  }
}

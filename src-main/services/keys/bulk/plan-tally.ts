/** Builds the preview of any plan from the verdicts of its keys. */
import { isWrite, type Verdict, withholdsLeased } from '#common/plans/verdict.ts';
import { MAX_BULK_SAMPLE } from '#contract/keys/bulk-limits.ts';
import type { PlannedKey, PlanPreview, PlanRules } from '#contract/keys/plan.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import { RoleCheck } from '../../users/role-check.ts';

/** A preview's last item has its entire sample, and must fit into one message. */
export const MAX_LISTED_BYTES = 32 * 1024 * 1024;
const OVERHEAD_BYTES = 32;

export interface TallyOptions {
  rules?: PlanRules | undefined;
  role?: RoleCheck;
  sampleSize?: number | undefined;
  /** The finished preview lists all keys that fit into MAX_LISTED_BYTES. */
  listsAll?: boolean | undefined;
}

/** What the plan does with a key. `lease` is the one that a written key gets. */
export interface Decision {
  verdict: Verdict;
  needsConsent?: boolean;
  lease?: bigint;
}

export class PlanTally {
  readonly totals: Omit<PlanPreview, 'sample' | 'isDone'> = {
    ...NO_COUNTS,
    scanned: 0,
    total: 0,
    revision: 0,
  };
  readonly role: RoleCheck;
  readonly #rules: PlanRules;
  readonly #sample: PlannedKey[] = [];
  readonly #sampleSize: number;
  #freeBytes: number;

  constructor({ rules = {}, role, sampleSize = MAX_BULK_SAMPLE, listsAll }: TallyOptions) {
    this.#rules = rules;
    this.role = role ?? new RoleCheck();
    this.#sampleSize = sampleSize;
    this.#freeBytes = listsAll ? MAX_LISTED_BYTES : 0;
  }

  /** Counts a key, and checks its write against the user's role. */
  count(key: Uint8Array, { verdict, needsConsent, lease }: Decision): void {
    const { totals } = this;
    if (needsConsent && verdict !== 'same') totals.leased += 1;
    if (!isWrite(verdict)) {
      if (verdict !== 'leased') totals[verdict] += 1;
      return;
    }
    this.role.noteWrite(key);
    totals[verdict === 'delete' ? 'deletes' : 'writes'] += 1;
    if (verdict === 'change') totals.replaces += 1;
    if (needsConsent && verdict === 'add' && lease === 0n) totals.permanent += 1;
  }

  /** Reserves space for one of the keys beyond a sample. `bytes` is its size with its details. */
  fits(bytes: number): boolean {
    this.#freeBytes -= bytes + OVERHEAD_BYTES;
    return this.#freeBytes >= 0;
  }

  /** Adds a key to the sample, unless that is full. */
  list(planned: PlannedKey): void {
    const { key, source, movedFrom } = planned;
    const fits = this.fits(key.length + ((source ?? movedFrom?.key)?.length ?? 0));
    if (!fits && this.#sample.length >= this.#sampleSize) return;
    // A view of a key would keep its whole response in memory.
    this.#sample.push({ ...planned, key: Buffer.from(key), source: source && Buffer.from(source) });
  }

  report(isDone: boolean): PlanPreview {
    const withheld = withholdsLeased(this.#rules) ? this.totals.leased : 0;
    const sample = isDone ? this.#sample : this.#sample.slice(0, this.#sampleSize);
    return { ...this.totals, withheld, sample, isDone, ...(isDone && this.role.verdict()) };
  }
}

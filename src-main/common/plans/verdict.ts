/** Decides what a plan does with one key, wherever its value comes from. */
import type { PlannedWrite, PlanRules } from '#contract/keys/plan.ts';

/** Only a PlannedWrite changes the key. The others are named like the counts of a preview. */
export type Verdict = PlannedWrite | 'same' | 'kept' | 'excepted' | 'leased';

interface KeyFacts {
  /** What would make the key equal to its source, or null if it is. */
  write: PlannedWrite | null;
  /** See WrittenLease. */
  needsConsent: boolean;
  /** The key is in the rules' `except`. */
  isExcepted?: boolean | undefined;
}

/** Returns whether the keys that would lose a lease, or not get theirs back, are left out. */
export function withholdsLeased(rules: PlanRules): boolean {
  return rules.includesLeased !== true;
}

/** Returns whether the rules allow this kind of write, apart from their exceptions. */
export function allows(rules: PlanRules, write: PlannedWrite): boolean {
  if (write === 'add') return rules.skipsNew !== true;
  return (write === 'change' ? rules.overwrite : rules.delete) === true;
}

export function decide({ write, needsConsent, isExcepted }: KeyFacts, rules: PlanRules): Verdict {
  if (write === null) return 'same';
  if (needsConsent && withholdsLeased(rules)) return 'leased';
  if (isExcepted && write !== 'add') return allows(rules, write) ? 'excepted' : write;
  return allows(rules, write) ? write : 'kept';
}

export function isWrite(verdict: string): verdict is PlannedWrite {
  return verdict === 'add' || verdict === 'change' || verdict === 'delete';
}

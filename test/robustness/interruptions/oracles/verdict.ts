/** The result of one check, and the rules that make up the invariants. */

export type Verdict = { result: 'yes' } | { result: 'no' | 'unknown'; detail: string };

export const YES: Verdict = { result: 'yes' };
export const fail = (detail: string): Verdict => ({ result: 'no', detail });
export const doubt = (detail: string): Verdict => ({ result: 'unknown', detail });

/** Returns the first failure, or else the first unknown result. */
export function findWorst(verdicts: readonly Verdict[]): Verdict {
  const find = (wanted: string) => verdicts.find(({ result }) => result === wanted);
  return find('no') ?? find('unknown') ?? YES;
}

export const INVARIANT_OF = {
  'reported count': 'True reports',
  'listed count': 'True reports',
  'reported completion': 'True reports',
  'definite outcome': 'True reports',
  'read result': 'True reports',
  'permitted writes': 'Exact undo',
  'undone state': 'Exact undo',
  'operation finishes': 'Exact undo',
  'watch events': 'Honest streams',
  'live rows': 'Honest streams',
  'live again': 'Recovery',
  'stale view': 'Recovery',
  'routine event': 'Recovery',
  'action ends': 'Recovery',
  'app responds': 'Recovery',
  'app survives': 'Recovery',
  'rejected request': 'Restraint',
  'rejected login': 'Restraint',
  'unused cluster': 'Restraint',
  'dial on demand': 'Restraint',
  'server streams': 'No leftovers',
  'app resources': 'No leftovers',
  'own outcome': 'Independence',
  'bounded wait': 'Independence',
  'thresholds crossed': 'Coverage',
} as const;

export type Rule = keyof typeof INVARIANT_OF;
export type RecordVerdict = (rule: Rule, verdict: Verdict) => void;

import type { UndecodedObject } from '#contract/kubernetes/inventory.ts';

export type ObjectProblem = UndecodedObject['reason'] | 'undecryptable';

/** Separates a failed decryption from mere encryption, which share a reason in the contract. */
export function problemOf({ reason, isUndecryptable }: UndecodedObject): ObjectProblem {
  return isUndecryptable ? 'undecryptable' : reason;
}

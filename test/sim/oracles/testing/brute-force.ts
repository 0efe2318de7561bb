import { isDeepStrictEqual } from 'node:util';
import type { KvOperation } from '../../history.ts';
import { Store } from './store.ts';

/** Tries every order of every subset of operations that may have taken effect. Only feasible for a few operations. */
export function isLegal(operations: readonly KvOperation[]): boolean {
  const left = operations.filter(({ outcome }) => outcome.ok || outcome.error === 'unknown');
  return search(left, []);
}

function search(left: readonly KvOperation[], done: readonly KvOperation[]): boolean {
  if (left.every(({ outcome }) => !outcome.ok)) return true;
  return left.some((next) => {
    const isLate = left.some((one) => one.outcome.ok && one.returnedMs < next.invokedMs);
    if (isLate) return false;
    const store = new Store();
    for (const operation of done) store.run(operation);
    const completed = store.run(next);
    if (next.outcome.ok && !isDeepStrictEqual(completed.outcome, next.outcome)) return false;
    return search(
      left.filter((one) => one !== next),
      [...done, next],
    );
  });
}

/** Derives from an operation's journal the rules that it was started with, and the keys that it may write. */
import { equalBytes, nameOf, startsWith } from '#base/bytes.ts';
import type { BulkAction } from '#contract/keys/bulk.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import type { BulkChange } from '../bulk-change.ts';
import { scopeTest } from './bulk-plan.ts';
import type { KeptRules } from './copy-plan.ts';
import {
  editedKeys,
  type ImportWork,
  type OperationHeader,
  type Work,
} from './operation-header.ts';

/**
 * Up to 0.12.0, values with a lease were written by default. Such a journal is recognized by any of that release's options,
 * and otherwise cannot be distinguished from a later one.
 */
export function rulesOf(work: Work): KeptRules {
  if (work.kind === 'undo') return { includesLeased: work.includesLeased };
  if (work.kind === 'bulk') {
    const { replace: overwrite, includesLeased, skipLeased, keepsLeases } = work.action;
    if ((skipLeased ?? keepsLeases) === undefined) return { overwrite, includesLeased };
    return { overwrite, includesLeased: !skipLeased, former: { keepsLeases } };
  }
  if (work.kind !== 'import') return {};
  const { overwrite, includesLeased, deletion, keepsLeases, isOwnPast } = work;
  const except = [...work.except, ...(deletion?.except ?? [])];
  const rules = {
    overwrite,
    delete: deletion?.isAll,
    deleteChosenAt: deletion?.chosenAt,
    except,
    includesLeased,
  };
  if ((keepsLeases ?? isOwnPast) === undefined) return rules;
  const former = { keepsLeases: keepsLeases ?? true, isOwnPast };
  return { ...rules, includesLeased: true, former };
}

export function toBulkAction(
  action: BulkAction,
  { overwrite = false, includesLeased }: PlanRules,
): Extract<Work, { kind: 'bulk' }>['action'] {
  return 'to' in action ? { ...action, replace: overwrite, includesLeased } : action;
}

/** `folder` is the prefix that the file is matched with, if any. */
export function toImportRules(
  {
    overwrite = false,
    delete: isAll = false,
    deleteChosenAt: chosenAt,
    except = [],
    includesLeased,
  }: PlanRules,
  folder: Uint8Array | undefined,
): Pick<ImportWork, 'overwrite' | 'except' | 'includesLeased' | 'deletion' | 'isConfined'> {
  const deletion = folder && { prefix: folder, isAll, except: [], chosenAt };
  return { overwrite, except, includesLeased, deletion, isConfined: deletion && true };
}

/** Returns whether a write is to a key that the user named for an operation. Its undos and redos write the same keys. */
export function namedKeysTest(header: OperationHeader): (change: BulkChange) => boolean {
  const { work } = header;
  if (work.kind === 'apply') return ({ key }) => startsWith(key, work.prefix);
  if (work.kind === 'import') {
    const folder = work.isConfined ? work.deletion?.prefix : undefined;
    return ({ key }) => folder === undefined || startsWith(key, folder);
  }
  if (work.kind === 'edit') {
    const names = new Set(editedKeys(header).map(nameOf));
    return ({ key }) => names.has(nameOf(key));
  }
  // The operation that it undoes has expired, and only its own journal names the keys.
  if (work.kind === 'undo') return () => true;
  const { action, scope } = work;
  const covers = scopeTest(scope);
  if (!('to' in action)) return ({ key }) => covers(key);
  // The usual scope is exactly the replaced prefix, which saves building the source of each key.
  const isEntire =
    scope.kind === 'prefix' && !scope.rangeEnd && equalBytes(scope.prefix, action.from);
  const isDestination = (key: Buffer): boolean =>
    startsWith(key, action.to) &&
    (isEntire || covers(Buffer.concat([action.from, key.subarray(action.to.length)])));
  return ({ key }) => isDestination(key) || (action.kind === 'move' && covers(key));
}

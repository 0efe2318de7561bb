import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { linesOf, type ShellText } from './command.ts';
import { toEtcdctl } from './etcdctl.ts';

export function rangesOf(scope: BulkScope): readonly BulkRange[] {
  if (scope.kind === 'several') return scope.ranges;
  return scope.kind === 'prefix' ? [scope] : [];
}

/** Returns the etcdctl commands that read all keys of a scope. */
export function readsInShell(scope: BulkScope, settings: ClientSettings): ShellText {
  const ranges = rangesOf(scope).map(({ prefix: key, rangeEnd }) =>
    toEtcdctl({ kind: 'get', key, prefix: rangeEnd === undefined, rangeEnd }, settings),
  );
  const keys = scope.kind === 'prefix' ? [] : scope.keys;
  return linesOf([...ranges, ...keys.map((key) => toEtcdctl({ kind: 'get', key }, settings))]);
}

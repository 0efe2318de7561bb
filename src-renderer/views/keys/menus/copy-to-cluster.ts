import type { BulkScope } from '#contract/keys/bulk.ts';
import { displayBytes } from '#lib/bytes.ts';
import type { AppContext } from '#lib/context.ts';
import { scopeParams } from '#lib/scope-param.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMenuMessages } from './messages.ts';

/** Chromium rejects a URL above 2 MiB, and the route lists the keys to copy. */
export const MAX_ROUTE_KEYS_CHARS = 2_000_000;

/** Opens the dialog that copies a set of keys to another cluster. */
export function copyToCluster(app: AppContext, { browser }: KeysModel, scope: BulkScope): void {
  const w = app.i18n.messages(keysMenuMessages);
  const params = copyParams(scope);
  if ((params.within?.length ?? 0) > MAX_ROUTE_KEYS_CHARS) {
    app.toasts.failed(w('copyTooLong'));
    return;
  }
  if (browser.selection.matchesIn(scope).hasMore) {
    app.toasts.failed(w('scopeShown', { n: browser.results.scan.hits.length }));
  }
  app.navigate(
    'compare',
    browser.past === null ? params : { ...params, rev: String(browser.past) },
  );
}

function copyParams(scope: BulkScope): Record<string, string> {
  const [key, ...others] = scope.kind === 'keys' ? scope.keys : [];
  if (key !== undefined && others.length === 0) return { copy: '1', key: displayBytes(key) };
  if (scope.kind !== 'prefix' || scope.rangeEnd) return { copy: '1', ...scopeParams(scope) };
  return { copy: '1', prefix: displayBytes(scope.prefix) };
}

import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes } from '#lib/bytes.ts';
import { type AppContext, useApp, useMessages } from '#lib/context.ts';
import { scopeParams } from '#lib/scope-param.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import { MAX_DRAFTS } from '../detail/drafts/editor.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysTransferMessages } from '../transfer/messages.ts';
import { keysListMessages } from './messages.ts';

interface Options {
  /** The start of each item's id. */
  id: 'row' | 'bulk';
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Draws a separator above the first item. */
  isSeparated?: boolean;
  hasImport?: boolean;
  /** The rows of the scope, if the user chose them one by one. */
  rows?: readonly KeyRow[];
}

/** A null scope disables the items. */
type ScopeItems = (model: KeysModel, scope: BulkScope | null, options: Options) => MenuItem[];

/** Chromium rejects a URL above 2 MiB, and the route lists the keys to copy. */
export const MAX_ROUTE_KEYS_CHARS = 2_000_000;

/** Opens the dialog that copies a set of keys to another cluster. */
export function copyToCluster(app: AppContext, { browser }: KeysModel, scope: BulkScope): void {
  const w = app.i18n.messages(keysListMessages);
  const params = copyParams(scope);
  if ((params.within?.length ?? 0) > MAX_ROUTE_KEYS_CHARS) {
    app.toasts.failed(w('copyTooLong'));
    return;
  }
  if (browser.matchesIn(scope).hasMore) {
    app.toasts.failed(w('scopeShown', { n: browser.results.scan.hits.length }));
  }
  app.navigate('diff', browser.past === null ? params : { ...params, rev: String(browser.past) });
}

function copyParams(scope: BulkScope): Record<string, string> {
  const copy = { mode: 'compare', copy: '1' };
  const [key, ...others] = scope.kind === 'keys' ? scope.keys : [];
  if (key !== undefined && others.length === 0) return { ...copy, key: displayBytes(key) };
  if (scope.kind !== 'prefix' || scope.rangeEnd) return { ...copy, ...scopeParams(scope) };
  return { ...copy, prefix: displayBytes(scope.prefix) };
}

/** Returns the builder of the menu items that act on a set of keys. Must be called during component initialisation. */
export function useScopeItems(): ScopeItems {
  const app = useApp();
  const w = useMessages(keysListMessages);
  const viewMessages = useMessages(keysMessages);
  const bulkMessages = useMessages(keysBulkMessages);
  const transferMessages = useMessages(keysTransferMessages);

  function diffItems(model: KeysModel, scope: BulkScope | null): MenuItem[] {
    const item = (id: string, label: string, params: Record<string, string>): MenuItem => ({
      id,
      label,
      run: () => app.navigate('diff', params),
    });
    const { past } = model.browser;
    const compare = { mode: 'compare', ...(past === null ? {} : { rev: String(past) }) };
    if (scope === null) return [];
    const run = () => copyToCluster(app, model, scope);
    const copy = { id: 'copy-to', label: w('copyToCluster'), run };
    if (scope.kind !== 'prefix' || scope.rangeEnd !== undefined) return [copy];
    const prefix = displayBytes(scope.prefix);
    const changes = {
      id: 'changes',
      label: w('changes'),
      run: () => app.navigate('history', { prefix }),
    };
    return [
      copy,
      item('compare', w('compare'), { ...compare, prefix }),
      ...(model.isLive ? [changes] : []),
    ];
  }

  function compareItems(model: KeysModel, [a, b, third]: readonly KeyRow[]): MenuItem[] {
    if (a === undefined || b === undefined || third !== undefined) return [];
    return [
      { id: 'compare-two', label: w('compareTwo'), run: () => model.tabs.compare(a.key, b.key) },
    ];
  }

  function deleteLater(model: KeysModel, rows: readonly KeyRow[]): void {
    const { browser } = model;
    const existing = rows.filter((row) => !browser.live.isDeleted(row));
    if (model.deleteLater(existing.map((row) => browser.live.current(row)))) browser.clearMarks();
    else app.toasts.failed(viewMessages('tooManyDrafts', { max: MAX_DRAFTS }));
  }

  return (model, scope, { id, refusal, isSeparated = false, hasImport = false, rows = [] }) => {
    const unknown = scope === null ? w('scopeUnknown') : null;
    const change = (
      kind: BulkKind,
      label: string,
      icon: NonNullable<MenuItem['icon']>,
    ): MenuItem[] => {
      if (!model.offers(kind, scope)) return [];
      const run = () => scope !== null && model.change(kind, scope);
      const danger = kind === 'delete';
      return [{ id: `${id}-${kind}`, label, icon, danger, refusal: refusal ?? unknown, run }];
    };
    const exporting: MenuItem = {
      id: id === 'row' ? 'row-export' : 'export',
      label: transferMessages('exportMenu'),
      icon: 'download',
      refusal: unknown,
      run: () => scope !== null && model.export(scope),
    };
    const importing: MenuItem = {
      id: 'import',
      label: transferMessages('importMenu'),
      icon: 'upload',
      refusal,
      run: () => model.import(),
    };
    const later: MenuItem = {
      id: `${id}-delete-later`,
      label: viewMessages('deleteLater'),
      refusal,
      run: () => deleteLater(model, rows),
    };
    const deleting = change('delete', bulkMessages('deleteMenu'), 'trash');
    const groups = [
      compareItems(model, rows),
      [
        ...change('copy', bulkMessages('copyMenu'), 'copy'),
        ...change('move', bulkMessages('moveMenu'), 'right'),
        ...change('lease', bulkMessages('leaseMenu'), 'clock'),
      ],
      diffItems(model, scope),
      hasImport && model.isWritable ? [exporting, importing] : [exporting],
      deleting.length > 0 && rows.length > 0 ? [later, ...deleting] : deleting,
    ];
    return groups
      .flatMap((group) => group.map((item, i) => ({ ...item, separated: i === 0 })))
      .map((item, i) => (i === 0 ? { ...item, separated: isSeparated } : item));
  };
}

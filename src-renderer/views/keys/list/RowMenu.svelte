<script lang="ts">
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { Anchor } from '#components/overlays/Popover.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { displayBytes, plainText } from '#lib/bytes.ts';
import { copyText } from '#lib/clipboard.ts';
import type { KeyAction } from '#lib/code/actions.ts';
import { SHELL_NAMES } from '#lib/code/command.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { keyDetailMessages } from '../detail/messages.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysListMessages } from './messages.ts';
import type { RowTarget } from './row-target.ts';
import { useScopeItems } from './scope-items.ts';

interface Props {
  target: RowTarget | null;
  anchor: Anchor | undefined;
  model: KeysModel;
  cluster: ClusterSummary;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Returns the keys that an action on a row applies to. */
  scopeAt: (target: RowTarget) => BulkScope;
  onclose: () => void;
}

const { target, anchor, model, cluster, refusal, scopeAt, onclose }: Props = $props();
const app = useApp();
const t = useT();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const detailMessages = useMessages(keyDetailMessages);
const scopeItems = useScopeItems();

const items = $derived(target === null ? [] : itemsOf(target));

function itemsOf(of: RowTarget): MenuItem[] {
  const isFolder = of.kind === 'folder';
  const key = isFolder ? of.prefix : of.row.key;
  const read: KeyAction = isFolder ? { kind: 'get', key, prefix: true } : { kind: 'get', key };
  const shown = displayBytes(key);
  const star: MenuItem = {
    id: 'row-star',
    label: w(model.bookmarks.isStarred(shown) ? 'unstar' : 'star'),
    icon: 'star',
    run: () => model.bookmarks.toggleStar(key) || app.toasts.failed(w('starLimit')),
  };
  const watch: MenuItem = {
    id: 'row-watch',
    label: detailMessages('watch'),
    icon: 'activity',
    run: () => app.navigate('watch', { key: shown, ...(isFolder ? { prefix: '1' } : {}) }),
  };
  const code: MenuItem[] = [
    {
      id: 'row-etcdctl',
      label: viewMessages('copyCommand'),
      icon: 'terminal',
      run: () => void copy(toEtcdctl(read, cluster)(app.shell)),
    },
    {
      id: 'row-typescript',
      label: w('copyTypeScript'),
      icon: 'file',
      run: () => void copy(toTypeScript(read, cluster)),
    },
  ];
  const scope = scopeAt(of);
  const isSingle = of.kind === 'key' && scope.kind === 'keys' && scope.keys.length === 1;
  const marked = scope.kind === 'keys' ? model.browser.markedRows : [];
  const rows = isSingle ? [of.row] : marked;
  return [
    ...(isFolder ? [] : [star]),
    ...(can(cluster, 'watch') ? [watch] : []),
    {
      id: 'row-name',
      label: isFolder ? w('copyPrefix') : viewMessages('copyKey'),
      icon: 'copy',
      run: () => void copy(plainText(key)),
    },
    // These commands need an etcd server.
    ...(model.isLive ? code : []),
    ...scopeItems(model, scope, { id: 'row', refusal, rows, isSeparated: true }),
  ];
}

async function copy(text: string | null): Promise<void> {
  if (text === null) {
    app.toasts.failed(t('common.notInShell', { shell: SHELL_NAMES[app.shell] }));
  } else if (await copyText(text)) app.toasts.done(t('common.copied'));
  else app.toasts.failed(t('common.copyFailed'));
}
</script>

<Menu
  open={target !== null}
  {anchor}
  {items}
  label={w('rowMenu')}
  testid="keys-row-menu"
  {onclose}
/>

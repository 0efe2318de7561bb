<script lang="ts">
import type { Reach } from '../../../../src-main/contract/clusters/summary.ts';
import Menu, { type MenuItem } from '../../../components/Menu.svelte';
import type { Anchor } from '../../../components/Popover.svelte';
import { displayBytes, plainText } from '../../../lib/bytes.ts';
import { copyText } from '../../../lib/clipboard.ts';
import type { KeyAction } from '../../../lib/code/actions.ts';
import { SHELL_NAMES } from '../../../lib/code/command.ts';
import { toEtcdctl } from '../../../lib/code/etcdctl.ts';
import { toTypeScript } from '../../../lib/code/typescript.ts';
import { useApp, useMessages, useT } from '../../../lib/context.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import { keysBulkMessages } from '../bulk/messages.ts';
import { keyDetailMessages } from '../detail/messages.ts';
import { keysMessages } from '../messages.ts';
import { keysTransferMessages } from '../transfer/messages.ts';
import { keysListMessages } from './messages.ts';
import type { RowTarget } from './row-target.ts';

interface Props {
  target: RowTarget | null;
  anchor: Anchor | undefined;
  reach: Reach;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  onbulk: (target: RowTarget, kind: BulkKind) => void;
  onexport: (target: RowTarget) => void;
  onclose: () => void;
}

const { target, anchor, reach, refusal, onbulk, onexport, onclose }: Props = $props();
const app = useApp();
const t = useT();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const bulkMessages = useMessages(keysBulkMessages);
const detailMessages = useMessages(keyDetailMessages);
const transferMessages = useMessages(keysTransferMessages);

const items = $derived(target === null ? [] : itemsOf(target));

function itemsOf(of: RowTarget): MenuItem[] {
  const isFolder = of.kind === 'folder';
  const key = isFolder ? of.prefix : of.row.key;
  const read: KeyAction = isFolder ? { kind: 'get', key, prefix: true } : { kind: 'get', key };
  const change = (kind: BulkKind, label: string, icon: MenuItem['icon']): MenuItem => ({
    id: `row-${kind}`,
    label,
    ...(icon === undefined ? {} : { icon }),
    refusal,
    run: () => onbulk(of, kind),
  });
  const watch = { key: displayBytes(key), ...(isFolder ? { prefix: '1' } : {}) };
  return [
    {
      id: 'row-watch',
      label: detailMessages('watch'),
      icon: 'activity',
      run: () => app.navigate('watch', watch),
    },
    {
      id: 'row-name',
      label: isFolder ? w('copyPrefix') : viewMessages('copyKey'),
      icon: 'copy',
      run: () => void copy(plainText(key)),
    },
    {
      id: 'row-etcdctl',
      label: viewMessages('copyCommand'),
      icon: 'terminal',
      run: () => void copy(toEtcdctl(read, reach)(app.shell)),
    },
    {
      id: 'row-typescript',
      label: w('copyTypeScript'),
      icon: 'file',
      run: () => void copy(toTypeScript(read, reach)),
    },
    { ...change('copy', bulkMessages('copyMenu'), 'copy'), separated: true },
    change('move', bulkMessages('moveMenu'), 'right'),
    change('lease', bulkMessages('leaseMenu'), 'clock'),
    {
      id: 'row-export',
      label: transferMessages('exportMenu'),
      icon: 'download',
      separated: true,
      run: () => onexport(of),
    },
    { ...change('delete', bulkMessages('deleteMenu'), 'trash'), danger: true, separated: true },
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

<!-- The buttons for one changed key. -->
<script lang="ts">
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { isSensitive } from '#common/values/sensitive.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import RevertEditButton from '#components/operations/RevertEditButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ChangedValues, KeyChange } from '#contract/history/history.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes } from '#lib/bytes.ts';
import { putIf } from '#lib/code/actions.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages } from '#lib/context.ts';
import type { ClusterProps } from '#lib/view.ts';
import { historyMessages } from '../messages.ts';

interface Props extends ClusterProps {
  change: KeyChange;
  /** The user's own operation that made the change, if any. */
  operation?: KeyOperation | null;
  /** Undefined until they have been read. */
  values: ChangedValues | undefined;
  /** The server still has the previous value. */
  isInHistory: boolean;
  /** False while a selection offers its own export. */
  hasExport: boolean;
  size?: 'md' | 'sm';
}

const {
  client,
  cluster,
  change,
  operation = null,
  values,
  isInHistory,
  hasExport,
  size = 'md',
}: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const { key, kind, revision } = $derived(change);
const before = $derived(values?.before);
/** etcd rejects the restore if this lease has ended, so the key cannot become permanent. */
const lease = $derived(values?.formerLease);
</script>

{#if hasExport && kind !== 'created' && isInHistory}
  <ManifestsButton {client} target={{ key, isPrefix: false }} revision={revision - 1} isDeleted={kind === 'deleted'} {size} />
{/if}
<!-- The command contains the stored bytes. -->
{#if kind === 'deleted' && before && can(cluster, 'write') && !isSensitive(key, before) && deletionMarkOf(before) === 'unmarked'}
  {@const restore = putIf(key, before, 0, lease === undefined ? {} : { lease })}
  <CommandButton command={toEtcdctl(restore, cluster)} typescript={toTypeScript(restore, cluster)} label={w('restoreCommand')} {size} testid="history-restore-code" />
{/if}
{#if kind === 'changed' && operation !== null && !cluster.readOnly}
  <RevertEditButton {operation} {change} {size} />
{/if}
<Button {size} onclick={() => app.navigate('keys', { key: displayBytes(key) })}>{w('openKey')}</Button>

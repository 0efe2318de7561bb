<!-- Follows the key of a dialog. Once another client writes it, this offers to act on the newest version instead. -->
<script lang="ts">
import { onMount } from 'svelte';
import type { Call } from '#api/call.svelte.ts';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { useMessages } from '#lib/context.ts';
import { LiveKey } from './detail/live-key.svelte.ts';
import { keysMessages } from './messages.ts';
import type { ReplacedVersion } from './replaced-version.svelte.ts';

interface Props {
  version: ReplacedVersion;
  call: Call;
  /** The label of the button, or null if there is nothing left to do. */
  label: string | null;
  onreplace: () => void;
}

const { version, call, label, onreplace }: Props = $props();
const w = useMessages(keysMessages);

const { client, clusterId, key, first, newest } = $derived(version);
const side = (detail?: KeyDetail | null) =>
  detail ? { clusterId, key, value: detail.value } : null;
const [before, after] = $derived([side(first), side(newest)]);

onMount(() => {
  void version.read();
  // The dialog's own write must not appear as another client's.
  return new LiveKey(client, clusterId).followKey(key, async () => {
    if (!call.isRunning) await version.read();
  });
});
</script>

{#if version.error !== null}
  <Notice tone="warn">{w('newestUnread', { error: errorText(version.error) })}</Notice>
{/if}
{#if version.hasChanged}
  <Notice tone="warn" testid="newer-version">
    {w(newest === null ? 'deletedMeanwhile' : 'writtenMeanwhile')}
  </Notice>
  {#if after !== null}
    <div class="diff framed">
      <ValueDiff {client} {before} {after} label={w('writtenMeanwhile')} hasCounts={false} isLive testid="newer-diff" />
    </div>
  {/if}
  <!-- Below the diff, this cannot appear under a pointer that was about to click the dialog's own button. -->
  {#if label !== null}
    <div class="action">
      <Button variant="dangerFill" disabled={call.isRunning} testid="replace-newest" onclick={onreplace}>{label}</Button>
    </div>
  {/if}
{/if}

<style>
  .action {
    text-align: right;
  }
  /* A fixed height keeps the buttons in place while the key changes. */
  .diff {
    display: flex;
    flex: none;
    height: min(180px, 22vh);
  }
</style>

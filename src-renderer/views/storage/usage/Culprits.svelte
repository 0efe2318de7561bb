<script lang="ts">
import KeyName from '#components/KeyName.svelte';
import { retainedBytes, type UsageReport } from '#contract/storage/usage.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatPercent } from '#lib/format.ts';
import { culpritsOf } from './culprits.ts';
import { usageMessages } from './messages.ts';

const { summary }: { summary: UsageReport } = $props();
const app = useApp();
const w = useMessages(usageMessages);

const culprits = $derived(culpritsOf(summary));
const names = $derived(culprits.map(({ key }) => displayBytes(key)));
</script>

<ul data-testid="recovery-culprits">
  {#each culprits as entry, i (i)}
    {@const shown = names[i] ?? ''}
    <li>
      <button
        type="button"
        title={shown}
        onclick={() => app.navigate('keys', { [entry.isFolder ? 'prefix' : 'key']: shown })}
      ><KeyName {shown} above={names[i - 1]} below={names[i + 1]} /></button>
      <span class="dim">
        <b class="med">{formatBytes(retainedBytes(entry))}</b>
        {w(entry.isDeleted ? 'culpritDeleted' : 'culprit', {
          n: entry.versions,
          percent: formatPercent(entry.historyBytes / retainedBytes(entry)),
        })}
      </span>
    </li>
  {/each}
</ul>

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    padding-bottom: var(--s-1);
  }
  button {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
  span {
    margin-top: -3px;
  }
  b {
    color: var(--fg-1);
  }
</style>

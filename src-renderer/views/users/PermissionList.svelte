<script lang="ts">
import ExactText from '#components/ExactText.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { type Granted, rangeKindOf } from '#lib/permissions.ts';
import { usersMessages } from './messages.ts';

interface Props {
  granted: readonly Granted[];
  /** Shows the role that grants each permission. */
  withRole?: boolean;
}

const { granted, withRole = false }: Props = $props();
const w = useMessages(usersMessages);
</script>

<ul data-testid="permissions">
  {#each granted as { permission, role }, index (index)}
    <!-- etcd lists the root role as an open-ended range that starts at the empty key. -->
    {@const rangeKind = permission.key.length === 0 && rangeKindOf(permission) === 'from' ? 'all' : rangeKindOf(permission)}
    <li class="subgrid-row">
      <span class={['mark', permission.right]} aria-hidden="true"></span>
      <span class="nowrap">{w(`right_${permission.right}`)}</span>
      <span class="text-break">
        {w(`rangeKind_${rangeKind}`)}
        {#if rangeKind !== 'all'}
          <span class="mono"><ExactText shown={displayBytes(permission.key)} /></span>
        {/if}
        {#if rangeKind === 'range'}
          – <span class="mono"><ExactText shown={displayBytes(permission.rangeEnd)} /></span>
        {/if}
      </span>
      <span class="faint">{withRole ? w('ofRole', { name: role }) : ''}</span>
    </li>
  {:else}
    <li class="faint subgrid-row">{w('mayNothing')}</li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: 10px fit-content(160px) minmax(0, 1fr) auto;
    column-gap: var(--s-3);
    font-size: var(--text-sm);
  }
  li {
    align-items: center;
    min-height: 28px;
    padding: 4px 0;
    border-bottom: 1px solid var(--line-1);
  }
  li.faint {
    display: block;
  }
  .mark {
    width: 10px;
    height: 10px;
    border: 1px solid var(--plot-1);
  }
  .both {
    background: var(--plot-1);
  }
  .read {
    background: repeating-linear-gradient(-45deg, var(--plot-1) 0 1px, transparent 1px 4px);
  }
</style>

<script lang="ts" generics="Lane extends { name: string; stretches: readonly RoleStretch[]; label: string }">
import type { Snippet } from 'svelte';
import { useApp, useT } from '#lib/context.ts';
import { formatDuration } from '#lib/format.ts';
import RoleLane, { type RoleStretch } from './RoleLane.svelte';

interface Props {
  lanes: readonly Lane[];
  /** The time span of the lanes, which end at the present. */
  spanMs: number;
  /** Marks on a lane. */
  marks?: Snippet<[Lane]> | undefined;
}

const { lanes, spanMs, marks }: Props = $props();
const app = useApp();
const t = useT();
const ago = (ms: number) => t('common.ago', { for: formatDuration(ms, app.i18n.language) });
</script>

<div class="grid">
  {#each lanes as lane (lane.name)}
    <span class="who ell">{lane.name}</span>
    <RoleLane stretches={lane.stretches} label={lane.label} testid="lane-{lane.name}">
      {@render marks?.(lane)}
    </RoleLane>
  {/each}
  <span></span>
  <div class="axis" aria-hidden="true">
    <span>{ago(spanMs)}</span>
    <span>{ago(spanMs / 2)}</span>
    <span>{t('common.now')}</span>
  </div>
</div>

<style>
  .grid {
    display: grid;
    grid-template-columns: minmax(40px, max-content) minmax(0, 1fr);
    column-gap: var(--s-3);
    align-items: center;
    font-size: var(--text-sm);
  }
  .who {
    max-width: 140px;
    line-height: 20px;
    color: var(--fg-2);
  }
  .axis {
    display: flex;
    justify-content: space-between;
    border-top: 1px solid var(--line-1);
    padding-top: 2px;
    font-size: var(--text-xs);
    line-height: 14px;
    color: var(--fg-3);
  }
</style>

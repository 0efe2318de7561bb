<script lang="ts">
import { displayShort } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { type Cover, coverOf, type Granted } from '#lib/permissions.ts';
import type { KeyMap } from './key-map.svelte.ts';
import { usersMessages } from './messages.ts';

interface Props {
  name: string;
  map: KeyMap;
  granted: readonly Granted[];
  /** True for root, which has all permissions. */
  isAll: boolean;
}

const { name, map, granted, isAll }: Props = $props();
const w = useMessages(usersMessages);
const LEGEND = [
  ...(['both', 'write', 'read', 'part_both', 'part_write', 'part_read', 'none'] as const),
];
const NAME_CHARS = 14;

const shown = $derived(
  map.folders.map((folder) => ({
    ...folder,
    cover: (isAll ? 'both' : coverOf(folder.prefix, granted)) satisfies Cover,
  })),
);
const legend = $derived(LEGEND.filter((cover) => shown.some((folder) => folder.cover === cover)));
</script>

<figure aria-label={w('mapLabel', { name })} data-testid="key-space">
  <ol>
    {#each shown as { prefix, keys, cover }, index (index)}
      <li class="grow">
        <span class={['fill', cover]} title={w(`map_${cover}`)}></span>
        <span class="mono ell">{displayShort(prefix, NAME_CHARS)}</span>
        <span class="xs faint">{keys === null ? '' : w('mapKeys', { n: keys })}</span>
        <span class="sr-only">{w(`map_${cover}`)}</span>
      </li>
    {/each}
  </ol>
  <figcaption class="xs faint">
    {#each legend as cover (cover)}
      <span><i class={['fill', cover]}></i>{w(`map_${cover}`)}</span>
    {/each}
    <span class="note ml-auto">{w(map.isTruncated ? 'mapNoteCut' : 'mapNote')}</span>
  </figcaption>
</figure>

<style>
  figure {
    margin-top: var(--s-4);
  }
  ol {
    display: flex;
    gap: 2px;
  }
  li {
    display: grid;
  }
  .fill {
    background: var(--bg-3);
  }
  li > .fill {
    height: 28px;
    margin-bottom: 4px;
  }
  .both,
  .part_both {
    --right: linear-gradient(var(--plot-1), var(--plot-1));
  }
  .write,
  .part_write {
    --right: repeating-linear-gradient(90deg, var(--plot-1) 0 2px, var(--bg-3) 2px 6px);
  }
  .read,
  .part_read {
    --right: repeating-linear-gradient(-45deg, var(--plot-1) 0 1.5px, var(--bg-0) 1.5px 6px);
  }
  .both,
  .write,
  .read {
    background: var(--right);
  }
  .read {
    outline: 1px solid var(--plot-1);
    outline-offset: -1px;
  }
  /* Partial access uses the same fill, but only in the middle. */
  .part_both,
  .part_write,
  .part_read {
    background: linear-gradient(90deg, var(--bg-3) 33%, transparent 33% 67%, var(--bg-3) 67%), var(--right);
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-4);
    margin-top: var(--s-2);
  }
  i {
    display: inline-block;
    width: 10px;
    height: 10px;
    margin: 0 6px 0 0;
  }
</style>

<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { useT } from '#lib/context.ts';
import type { AppState } from './app-state.svelte.ts';

const { app }: { app: AppState } = $props();
const t = useT();

interface Row {
  keys: string[];
  label: string;
}

const groups = $derived.by((): [string, Row[]][] => {
  if (app.dialog !== 'shortcuts') return [];
  const map = new Map<string, Row[]>();
  for (const shortcut of app.shortcuts.list()) {
    const group = shortcut.group();
    const rows = map.getOrInsert(group, []);
    const label = shortcut.label();
    const keys = app.shortcuts.display(shortcut.keys);
    // The shortcuts of one action share a row.
    const row = rows.find((one) => one.label === label);
    if (row === undefined) rows.push({ keys: [keys], label });
    else row.keys.push(keys);
  }
  map.set(t('shortcuts.groupLists'), [
    { keys: ['↑', '↓'], label: t('shortcuts.move') },
    { keys: ['PageUp', 'PageDown'], label: t('shortcuts.page') },
    { keys: ['Home', 'End'], label: t('shortcuts.ends') },
    { keys: ['Enter'], label: t('shortcuts.open') },
    { keys: ['Space'], label: t('shortcuts.mark') },
    { keys: ['Esc'], label: t('shortcuts.stepBack') },
  ]);
  return [...map];
});

function close(): void {
  app.dialog = null;
}
</script>

<Dialog
  open={app.dialog === 'shortcuts'}
  title={t('shortcuts.title')}
  testid="shortcut-sheet"
  onclose={close}
>
  <div class="groups">
    {#each groups as [group, rows]}
      <section>
        <h3>{group}</h3>
        <dl>
          {#each rows as row}
            <div>
              <dt>{row.label}</dt>
              <dd class="nowrap flex gap-1">{#each row.keys as key}<kbd class="kbd">{key}</kbd> {/each}</dd>
            </div>
          {/each}
        </dl>
      </section>
    {/each}
  </div>
  {#snippet footer()}<Button onclick={close}>{t('common.close')}</Button>{/snippet}
</Dialog>

<style>
  .groups {
    columns: 2;
    column-gap: var(--s-8);
    font-size: var(--text-sm);
  }
  section {
    break-inside: avoid;
    padding-bottom: var(--s-4);
  }
  h3 {
    padding-bottom: 2px;
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  dl > div {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s-2);
    min-height: 26px;
  }
</style>

<!-- Shows in the title bar that values are hidden. Its menu shows them again, so that one stray click cannot. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Menu from '#components/overlays/Menu.svelte';
import { useApp, useT } from '#lib/context.ts';

const app = useApp();
const t = useT();

let anchor: HTMLButtonElement | undefined = $state();
let open = $state(false);
</script>

<span class="switch flex flex-none">
  <Button
    bind:element={anchor}
    size="sm"
    icon="shield"
    label={t('settings.valuesHidden')}
    title={t('settings.hideValuesText')}
    haspopup="menu"
    expanded={open}
    testid="values-hidden"
    onclick={() => (open = !open)}
  ><span class="words">{t('settings.valuesHidden')}</span></Button>
</span>
<Menu
  {open}
  {anchor}
  label={t('settings.valuesHidden')}
  items={[{ id: 'show-values', label: t('settings.showValues'), icon: 'shieldOff', run: () => (app.hidesValues = false) }]}
  onclose={() => (open = false)}
/>

<style>
  /* In a narrow window or next to other indicators, the icon must suffice, or the cluster's status would have no space. */
  @media (max-width: 800px) {
    .words {
      display: none;
    }
  }
  @media (max-width: 1400px) {
    .switch:has(~ :global(:is(.faults, [data-testid='lease-expiry']))) .words {
      display: none;
    }
  }
</style>

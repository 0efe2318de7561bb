<!-- Lets keys expire, either by the TTL of a new lease or with an existing lease. -->
<script lang="ts">
import { type ComponentProps, tick } from 'svelte';
import TextField from '#components/controls/TextField.svelte';
import { MAX_TTL_SECONDS } from '#contract/leases/lease-time.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import LeaseField from './LeaseField.svelte';
import { keysMessages } from './messages.ts';
import { parseTtl } from './typed-ttl.ts';

interface Props extends Omit<ComponentProps<typeof LeaseField>, 'value' | 'testid'> {
  ttl: string;
  lease: string;
  /** The start of the fields' test IDs. */
  name: string;
  hasSeveralKeys?: boolean;
  /** Shows the choice of an existing lease only on request. */
  foldsLease?: boolean;
  /** An empty field does not mean "no TTL", because the key has one. */
  hasTtl?: boolean;
}

let {
  ttl = $bindable(),
  lease = $bindable(),
  name,
  hasSeveralKeys = false,
  foldsLease = false,
  hasTtl = false,
  none,
  ...field
}: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);

let isUnfolded = $state(false);
let fieldset: HTMLFieldSetElement | undefined = $state();

const seconds = $derived(parseTtl(ttl, lease));
const hint = $derived(
  seconds
    ? w(hasSeveralKeys ? 'ttlHintSeveral' : 'ttlHint', {
        time: formatTtl(seconds, app.i18n.language),
      })
    : undefined,
);

async function unfold(): Promise<void> {
  ttl = '';
  field.oninput?.();
  isUnfolded = true;
  await tick();
  fieldset?.querySelector('select')?.focus();
}
</script>

<div class="expiry">
  <TextField
    bind:value={ttl}
    label={w('createTtl')}
    placeholder={lease !== '' ? w('ttlOfLease') : hasTtl ? '' : w('ttlNone')}
    disabled={lease !== ''}
    error={Number.isNaN(seconds) ? w('ttlInvalid', { max: MAX_TTL_SECONDS }) : null}
    {hint}
    testid="{name}-ttl"
    oninput={field.oninput}
    onkeydown={field.onkeydown}
  />
  {#if foldsLease && !isUnfolded}
    <button type="button" class="link sm" data-testid="{name}-unfold" onclick={() => void unfold()}>{w('createLease')}</button>
  {:else}
    <fieldset bind:this={fieldset} disabled={seconds !== undefined}>
      <LeaseField bind:value={lease} {...field} none={seconds === undefined ? none : w('leaseNew')} testid="{name}-lease" />
    </fieldset>
  {/if}
</div>

<style>
  .expiry {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    gap: var(--s-3);
  }
  /* Aligns the link with the text of the field, below its label. */
  .link {
    place-self: start;
    margin-top: 25px;
  }
</style>

<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import type { LeaseChoice } from '../../../src-main/contract/leases/leases.ts';
import Select from '../../components/Select.svelte';
import TextField from '../../components/TextField.svelte';
import { displayShort } from '../../lib/bytes.ts';
import { useApp, useMessages } from '../../lib/context.ts';
import { formatTtl } from '../../lib/format.ts';
import { keysMessages } from './messages.ts';

interface Props {
  /** Its id, in hex; empty: none. */
  value: string;
  label: string;
  /** What no lease means here. */
  none: string;
  /** What is wrong with an id that was typed. */
  error: string | null;
  read: () => Promise<{ leases: readonly LeaseChoice[] }>;
  testid: string;
  oninput?: () => void;
  onkeydown?: (event: KeyboardEvent) => void;
}

let { value = $bindable(), label, none, error, read, testid, oninput, onkeydown }: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);

/** In the place of an id, which is hex. */
const TYPED = 'typed';
const KEY_CHARS = 48;

let leases = $state.raw<readonly LeaseChoice[]>([]);
let isTyped = $state(untrack(() => error !== null));
let field: HTMLInputElement | undefined = $state();

const isListed = $derived(value === '' || leases.some(({ id }) => id === value));
const options = $derived([
  { value: '', label: none },
  // One that was chosen elsewhere may be an older one, or not read yet.
  ...(isTyped || isListed ? [] : [{ value, label: value }]),
  ...leases.map((lease) => ({ value: lease.id, label: nameOf(lease) })),
  { value: TYPED, label: w('leaseById') },
]);

onMount(() => {
  // Whoever may not list them can still name one.
  read().then(
    (found) => {
      leases = found.leases;
    },
    () => {},
  );
});

/** By the keys on it, which is what people know a lease by. */
function nameOf({ id, ttl, keys, keyCount }: LeaseChoice): string {
  const left = formatTtl(ttl, app.i18n.language);
  if (keys.length === 0) {
    return keyCount === 0
      ? w('leaseWithoutKeys', { id, left })
      : w('leaseWith', { keys: id, left });
  }
  const names = keys.map((key) => displayShort(key, KEY_CHARS)).join(', ');
  const n = (keyCount ?? 0) - keys.length;
  return w('leaseWith', { keys: n > 0 ? w('leaseMore', { keys: names, n }) : names, left });
}

function choose(next: string): void {
  isTyped = next === TYPED;
  value = isTyped ? '' : next;
  oninput?.();
  if (isTyped) void tick().then(() => field?.focus());
}
</script>

<div class="lease">
  <Select
    value={isTyped ? TYPED : value}
    {label}
    {options}
    testid="{testid}-choice"
    onchange={choose}
  />
  {#if isTyped}
    <TextField
      bind:value
      bind:element={field}
      label={w('leaseId')}
      mono
      width="240px"
      {error}
      {testid}
      {oninput}
      {onkeydown}
    />
  {/if}
</div>

<style>
  .lease {
    display: grid;
    gap: var(--s-3);
  }
</style>

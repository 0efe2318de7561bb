<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { formatLeaseId, leaseIdReadings, parseLeaseId } from '#contract/leases/lease-id.ts';
import type { LeaseChoice } from '#contract/leases/leases.ts';
import { displayShort } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { keysMessages } from './messages.ts';

interface Props {
  /** The lease ID in hex, or empty for no lease. */
  value: string;
  label: string;
  /** The label of the "no lease" option. */
  none: string;
  /** The validation error for a typed ID. */
  error: string | null;
  read: () => Promise<{ leases: readonly LeaseChoice[] }>;
  testid: string;
  oninput?: () => void;
  onkeydown?: (event: KeyboardEvent) => void;
}

let { value = $bindable(), label, none, error, read, testid, oninput, onkeydown }: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);

/** The option value for "enter an ID". It is not hex, so it cannot collide with a lease ID. */
const TYPED = 'typed';
const KEY_CHARS = 48;

let leases = $state.raw<readonly LeaseChoice[]>([]);
let isTyped = $state(untrack(() => error !== null));
let field: HTMLInputElement | undefined = $state();

const isListed = $derived(value === '' || leases.some(({ id }) => id === value));
const options = $derived([
  { value: '', label: none },
  // A lease preselected by another view may not be in the list, or the list may still be loading.
  ...(isTyped || isListed ? [] : [{ value, label: formatLeaseId(parseLeaseId(value) ?? '0') }]),
  ...leases.map((lease) => ({ value: lease.id, label: nameOf(lease) })),
  { value: TYPED, label: w('leaseById') },
]);

/** A short number could be decimal, as `etcdctl -w json` prints it, so the field shows how it is read. */
const hexHint = $derived.by(() => {
  const [hex, decimal] = leaseIdReadings(value);
  if (hex === undefined || decimal === undefined) return '';
  return w('leaseReadAsHex', { id: formatLeaseId(decimal) });
});

onMount(() => {
  // A user without permission to list leases can still type an ID.
  read().then(
    (found) => {
      leases = found.leases;
    },
    () => {},
  );
});

/** Labels a lease by its attached keys, which are easier to recognise than its ID. */
function nameOf(lease: LeaseChoice): string {
  const { ttl, overdueSeconds, keys, keyCount } = lease;
  const id = formatLeaseId(lease.id);
  const time = formatTtl(overdueSeconds ?? ttl, app.i18n.language);
  const left = w(overdueSeconds === undefined ? 'leaseLeft' : 'leaseOverdue', { time });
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

<div class="lease vstack gap-3">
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
      hint={hexHint}
      mono
      width="240px"
      {error}
      {testid}
      {oninput}
      {onkeydown}
    />
  {/if}
</div>

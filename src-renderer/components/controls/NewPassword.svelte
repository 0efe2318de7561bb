<!-- The fields for a new password or passphrase. A typo locks its owner out, so it is typed twice unless it is shown. -->
<script lang="ts">
import { useMessages } from '#lib/context.ts';
import Checkbox from './Checkbox.svelte';
import { passwordMessages } from './password-messages.ts';
import TextField from './TextField.svelte';

interface Props {
  value: string;
  kind?: 'password' | 'passphrase';
  /** Why the form cannot accept `value`, or null if it can. It is shown once `validate` has been called. */
  error: string | null;
  disabled?: boolean;
  testid: string;
}

let { value = $bindable(), kind = 'password', error, disabled = false, testid }: Props = $props();
const w = useMessages(passwordMessages);

let again = $state('');
let againField = $state<HTMLInputElement>();
let isShown = $state(false);
let touched = $state(false);
/** The result of the last comparison. The next input clears it, so that a half-typed repetition is not called wrong. */
let mismatch = $state<'missing' | 'differs' | null>(null);

/** Returns whether the form may be submitted. Otherwise the fields show why not. */
export function validate(): boolean {
  if (disabled) return true;
  touched = true;
  if (error !== null) return false;
  if (isShown || again === value) return true;
  mismatch = again === '' ? 'missing' : 'differs';
  againField?.focus();
  againField?.select();
  return false;
}

function clearMismatch(): void {
  mismatch = null;
}
</script>

<div class="new-password">
  <TextField
    bind:value
    label={w(kind)}
    type={isShown ? 'text' : 'password'}
    mono={isShown}
    {disabled}
    error={touched && !disabled ? error : null}
    {testid}
    oninput={clearMismatch}
  />
  <TextField
    bind:value={again}
    bind:element={againField}
    label={w(`${kind}Again`)}
    type="password"
    disabled={disabled || isShown}
    error={mismatch === null || disabled ? null : w(mismatch)}
    testid="{testid}-again"
    oninput={clearMismatch}
  />
  <div class="show">
    <Checkbox bind:checked={isShown} {disabled} testid="{testid}-show" onchange={clearMismatch}>
      {w(`${kind}Show`)}
    </Checkbox>
  </div>
</div>

<style>
  .new-password {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--s-2) var(--s-3);
    width: 100%;
  }
  .show {
    grid-column: 1 / -1;
  }
</style>

<script lang="ts">
import {
  IMPORT_ENCODINGS,
  IMPORT_FORMATS,
  type ImportEncoding,
  type ImportFormat,
} from '../../../../src-main/contract/keys/file-formats.ts';
import type { ImportedFile } from '../../../../src-main/contract/keys/transfer.ts';
import { localize } from '../../../api/client.ts';
import Checkbox from '../../../components/Checkbox.svelte';
import FormRow from '../../../components/FormRow.svelte';
import Notice from '../../../components/Notice.svelte';
import Segments from '../../../components/Segments.svelte';
import Select from '../../../components/Select.svelte';
import TextField from '../../../components/TextField.svelte';
import { useMessages } from '../../../lib/context.ts';
import type { ImportRun } from './import-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';

interface Props {
  run: ImportRun;
  found: ImportedFile;
}

const { run, found }: Props = $props();
const w = useMessages(keysTransferMessages);

let prefix = $derived(run.prefix);
const optionOf = (value: ImportFormat) => ({ value, label: w(value) });
const traits = $derived([
  ...(found.isPacked ? [w('packed')] : []),
  ...(found.encoding === 'utf-16' ? ['UTF-16'] : []),
]);

function readAs(format: ImportFormat): void {
  run.format = format;
  run.startCheck();
}

function decodeAs(encoding: ImportEncoding): void {
  run.encoding = encoding;
  run.startCheck();
}

function putBefore(): void {
  if (prefix === run.prefix) return;
  run.prefix = prefix;
  run.startCheck();
}
</script>

{#if found.choices.length > 0}
  <Notice tone="warn" testid="import-doubt">{w('doubt')}</Notice>
  <Segments
    value={'' as ImportFormat}
    label={w('readAs')}
    options={found.choices.map(optionOf)}
    testid="import-choices"
    onchange={readAs}
  />
{:else}
  <FormRow label={w('readAs')}>
    <div class="as">
      {#if found.format === null}
        {w('text')}
      {:else}
        <Select
          value={found.format}
          label={w('readAs')}
          hideLabel
          options={IMPORT_FORMATS.map(optionOf)}
          testid="import-format"
          onchange={readAs}
        />
      {/if}
      <!-- Valid Unicode leaves nothing to choose. -->
      {#if found.encoding !== 'utf-16' && (found.format === null || found.encoding !== 'utf-8')}
        <Select
          value={found.encoding}
          label={w('encoding')}
          hideLabel
          options={IMPORT_ENCODINGS.map((value) => ({ value, label: value.toUpperCase() }))}
          testid="import-encoding"
          onchange={decodeAs}
        />
      {/if}
      <span class="sm dim">{traits.join(', ')}</span>
    </div>
  </FormRow>
{/if}
{#if found.omitted.length > 0}
  <p class="sm dim left-out" data-testid="import-left-out">
    {w('leftOut', { names: found.omitted.map((what) => localize(what)).join(', ') })}
  </p>
{/if}
{#each found.warnings as warning (warning)}<Notice tone="warn">{localize(warning)}</Notice>{/each}
<FormRow label={w('before')}>
  <TextField
    bind:value={prefix}
    label={w('before')}
    hideLabel
    placeholder={w('beforeExample')}
    mono
    width="280px"
    testid="import-prefix"
    onblur={putBefore}
    onkeydown={(event) => {
      if (event.key !== 'Enter') return;
      event.preventDefault();
      putBefore();
    }}
  />
</FormRow>
<Checkbox
  bind:checked={run.overwrite}
  testid="import-overwrite"
  onchange={() => run.startCheck()}
>{w('overwrite')}</Checkbox>
{#if found.leased > 0}
  <Checkbox bind:checked={run.skipLeased} testid="import-skip-leased" onchange={() => run.startCheck()}>
    {w('skipLeased', { n: found.leased })}
  </Checkbox>
{/if}

<style>
  .as {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .left-out {
    overflow-wrap: anywhere;
  }
</style>

<script lang="ts">
import { localize } from '#api/client.ts';
import Checkbox from '#components/controls/Checkbox.svelte';
import FormRow from '#components/controls/FormRow.svelte';
import Select from '#components/controls/Select.svelte';
import Notice from '#components/Notice.svelte';
import ValueGate from '#components/values/ValueGate.svelte';
import {
  IMPORT_ENCODINGS,
  IMPORT_FORMATS,
  type ImportEncoding,
  type ImportFormat,
} from '#contract/keys/file-formats.ts';
import type { ImportedFile } from '#contract/keys/transfer.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import ImportQuestion from './ImportQuestion.svelte';
import type { ImportRun } from './import-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';
import PathField from './PathField.svelte';

interface Props {
  run: ImportRun;
  found: ImportedFile;
}

const { run, found }: Props = $props();
const w = useMessages(keysTransferMessages);

const ENCODINGS = IMPORT_ENCODINGS.map((value) => ({ value, label: value.toUpperCase() }));
const formats = $derived(IMPORT_FORMATS.map((value) => ({ value, label: w(value) })));
const traits = $derived([
  ...(found.isPacked ? [w('packed')] : []),
  ...(found.encoding === (run.encoding ?? 'utf-8') ? [] : [found.encoding.toUpperCase()]),
]);

function readAs(format: ImportFormat): void {
  run.format = format;
  run.reread();
}

function decodeAs(encoding: ImportEncoding): void {
  run.encoding = encoding;
  run.reread();
}
</script>

{#if found.needsEncoding}
  {#each run.check?.faults ?? [] as { line, message }}
    <Notice tone="warn" testid="import-needs-encoding">{w('whichEncoding', { line, cause: localize(message) })}</Notice>
  {/each}
{/if}
{#if found.needsEncoding || found.encoding === run.encoding}
  <FormRow label={w('encoding')}>
    <div class="hstack">
      <Select
        value={found.needsEncoding && run.encoding === undefined ? '' : found.encoding}
        label={w('encoding')}
        hideLabel
        options={run.encoding === undefined ? [{ value: '', label: w('chooseOther') }, ...ENCODINGS] : ENCODINGS}
        testid="import-encoding"
        onchange={(name) => decodeAs(name as ImportEncoding)}
      />
    </div>
  </FormRow>
  {#if found.example !== undefined}
    <ValueGate subject={found.example}>
      <p class="sm dim note text-break" data-testid="import-example">{w('example', { entry: found.example })}</p>
    </ValueGate>
  {/if}
{/if}
{#if found.question !== undefined}
  <ImportQuestion question={found.question} onchoose={({ format }) => readAs(format)} />
  <FormRow label={w('otherReading')}>
    <div class="hstack">
      <Select
        value=""
        label={w('readAs')}
        hideLabel
        options={[{ value: '', label: w('chooseOther') }, ...formats]}
        testid="import-other"
        onchange={(name) => readAs(name as ImportFormat)}
      />
    </div>
  </FormRow>
{:else if !found.needsEncoding}
  <FormRow label={w('readAs')}>
    <div class="hstack">
      <!-- The format of a file that cannot be read is unknown, but the user may know it. -->
      <Select
        value={found.format ?? ''}
        label={w('readAs')}
        hideLabel
        options={found.format === null ? [{ value: '', label: w('text') }, ...formats] : formats}
        testid="import-format"
        onchange={(name) => readAs(name as ImportFormat)}
      />
      <span class="sm dim">{traits.join(', ')}</span>
    </div>
  </FormRow>
  {#if found.omitted.length > 0}
    <p class="sm dim note text-break" data-testid="import-left-out">
      {w('leftOut', { names: found.omitted.map((what) => localize(what)).join(', ') })}
    </p>
  {/if}
  {#each found.warnings as warning}<Notice tone="warn">{localize(warning)}</Notice>{/each}
  <PathField
    value={run.prefix}
    label={w('before')}
    placeholder={w('beforeExample')}
    testid="import-prefix"
    onchange={(typed) => {
      run.prefix = typed;
      run.reread();
    }}
  />
  <PathField
    value={run.folder ? displayBytes(run.folder) : ''}
    label={w('folder')}
    placeholder={w('beforeExample')}
    testid="import-folder"
    onchange={(typed) => {
      run.typedFolder = typed;
      run.reread();
    }}
  />
  <Checkbox
    checked={run.rules.overwrite === true}
    testid="import-overwrite"
    onchange={(overwrite) => run.setRules({ overwrite })}
  >{w('overwrite')}</Checkbox>
{/if}

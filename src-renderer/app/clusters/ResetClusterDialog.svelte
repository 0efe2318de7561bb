<script lang="ts">
import { untrack } from 'svelte';
import { localize } from '#api/client.ts';
import Checkbox from '#components/controls/Checkbox.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ConfiguredCluster } from '#contract/clusters/local.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import {
  IMPORT_ENCODINGS,
  IMPORT_FORMATS,
  type ImportEncoding,
  type ImportFormat,
} from '#contract/keys/file-formats.ts';
import type { ImportedFile } from '#contract/keys/transfer.ts';
import { useMessages } from '#lib/context.ts';
import { keysTransferMessages } from '#views/keys/transfer/messages.ts';
import type { AppState } from '../app-state.svelte.ts';
import { setupMessages } from './setup-messages.ts';
import { shellFrame } from './shell-frame.ts';

type Source = 'seed' | 'empty' | 'file';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(setupMessages);
const transfer = useMessages(keysTransferMessages);

let source = $state<Source>('empty');
let path = $state('');
let format = $state<ImportFormat | ''>('');
let encoding = $state<ImportEncoding | ''>('');
let raiseRevision = $state(true);

const seed = $derived(cluster.setup?.seed ?? null);
const sources = $derived<Source[]>(seed === null ? ['empty', 'file'] : ['seed', 'empty', 'file']);

const detect = $derived({ value: '' as const, label: w('detect') });
const formats = $derived(IMPORT_FORMATS.map((value) => ({ value, label: transfer(value) })));
const ENCODINGS = IMPORT_ENCODINGS.map((value) => ({ value, label: value.toUpperCase() }));

untrack(() => choose(seed === null ? 'empty' : 'seed'));

function choose(chosen: Source): void {
  source = chosen;
  const stored = chosen === 'seed' ? seed : null;
  [format, encoding] = [stored?.format ?? '', stored?.encoding ?? ''];
}

async function submit(): Promise<void> {
  const { id: clusterId, name } = cluster;
  const file = { seed, empty: null, file: { path: path.trim() } }[source];
  const from = file && { ...file, format: format || undefined, encoding: encoding || undefined };
  const input = { clusterId, from, raiseRevision };
  report(clusterId, name, await app.client.call('clusters.reset', input));
}

/** A result that the user may not expect stays until it is closed. */
function report(clusterId: string, name: string, result: ConfiguredCluster): void {
  const { keys, file } = result.loadedSeed ?? {};
  const summary = keys === undefined ? w('doneEmpty', { name }) : w('done', { name, n: keys });
  const notes = file === undefined ? [] : notesOn(file);
  if (result.hasDisabledAuth) notes.push(w('authDisabled'));
  const format = file?.format ? [w('readAs', { format: transfer(file.format) })] : [];
  const text = [summary, ...format, ...notes].join(' ');
  const action = { label: w('showKeys'), run: () => app.goTo(clusterId, 'keys') };
  if (notes.length === 0 && keys !== 0) app.toasts.done(text);
  else app.toasts.notice({ tag: `reset ${clusterId}`, text, action });
}

function notesOn({ encoding, example, omitted, warnings, leased }: ImportedFile): string[] {
  const names = omitted.map((what) => localize(what)).join(', ');
  return [
    ...(encoding === 'utf-8' ? [] : [w('encoded', { encoding: encoding.toUpperCase() })]),
    ...(example === undefined ? [] : [transfer('example', { entry: example })]),
    ...(omitted.length === 0 ? [] : [w('leftOut', { names })]),
    ...warnings.map((warning) => localize(warning)),
    ...(leased === 0 ? [] : [w('leased', { n: leased })]),
  ];
}
</script>

<FormDialog
  {...shellFrame(app, 'reset')}
  write={{ action: 'clusters.reset', clusterId: cluster.id }}
  title={w('resetTitle', { name: cluster.name })}
  intro={w('resetText')}
  testid="reset-cluster"
  submitLabel={w('resetDo')}
  busyLabel={w('resetting')}
  submitTestid="reset-do"
  danger
  invalid={source === 'file' && path.trim() === ''}
  {submit}
>
  <div>
    <Segments
      bind:value={() => source, choose}
      label={w('source')}
      options={sources.map((value) => ({ value, label: w(`source_${value}`) }))}
      testid="reset-source"
    />
  </div>
  {#if source === 'seed'}
    <p class="sm mono text-break">{seed?.path}</p>
  {:else if source === 'file'}
    <TextField bind:value={path} label={w('path')} hint={w('pathHint')} mono testid="reset-path" />
  {/if}
  {#if source !== 'empty'}
    <div class="reading">
      <Select bind:value={format} label={transfer('format')} options={[detect, ...formats]} width="100%" testid="reset-format" />
      <Select bind:value={encoding} label={transfer('encoding')} options={[{ value: '', label: w('defaultEncoding') }, ...ENCODINGS]} width="100%" />
    </div>
  {/if}
  <div class="vstack gap-1">
    <Checkbox bind:checked={raiseRevision} testid="reset-raise">{w('raise')}</Checkbox>
    <p class="sm dim">{w(raiseRevision ? 'raised' : 'watchers')}</p>
  </div>
</FormDialog>

<style>
  .reading {
    display: grid;
    grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
    gap: var(--s-3);
  }
</style>

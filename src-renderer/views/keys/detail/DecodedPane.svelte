<script lang="ts">
import type { ComponentProps } from 'svelte';
import { errorText } from '#api/client.ts';
import { asSentence } from '#api/errors.ts';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import DecodeNotes from '#components/values/DecodeNotes.svelte';
import { valueMessages } from '#components/values/messages.ts';
import RevealButton from '#components/values/RevealButton.svelte';
import type { TextMatch } from '#contract/keys/search.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { keysMessages } from '../messages.ts';
import CodeEditor from './code-editor/CodeEditor.svelte';
import { isDecodedKind } from './content.ts';
import type { Decoding } from './decoding.svelte.ts';
import { decoderMessages } from './schemas/messages.ts';
import ValuePane from './ValuePane.svelte';

/** Shows the open value: decoded if that is its viewer, otherwise as stored, and in both cases masked. */
interface Props extends Omit<ComponentProps<typeof ValuePane>, 'value'> {
  /** The key in display form. */
  subject: string;
  decoding: Decoding;
  /** Whether the value may be a protobuf message. */
  isBinary: boolean;
  match: TextMatch | null;
  onhex: () => void;
  onreveal: (isRevealed: boolean) => void;
  ondialog: (dialog: 'schemas' | 'encryption') => void;
}

const {
  subject,
  decoding,
  kind,
  isBinary,
  wrap,
  memory,
  match,
  typing,
  onescape,
  onhex,
  onreveal,
  ondialog,
}: Props = $props();
const viewMessages = useMessages(keysMessages);
const shared = useMessages(valueMessages);
const w = useMessages(decoderMessages);

const { decoded, stored, isRevealed, isSensitive, hidesBytes } = $derived(decoding);
const isDecoded = $derived(isDecodedKind(kind));
const text = $derived(isDecoded ? (decoded?.text ?? null) : null);
const locked = $derived(decoded?.format === 'encrypted' ? decoded.encryption : null);
const offersSchema = $derived(
  decoded === null
    ? isBinary && stored !== null && !isSensitive && (kind === 'protobuf' || kind === 'hex')
    : decoded.format === 'protobuf',
);
/** Partly decoded or masked text looks like a manifest, but would create a different object. */
const canCopy = $derived(
  decoded?.format === 'protobuf' || (decoded?.isComplete === true && !decoded.isMasked),
);
const title = $derived.by(() => {
  if (decoded === null) return offersSchema ? w('noSchema') : '';
  if (locked !== null) return shared('encrypted', { ...locked });
  const { encryption } = decoded;
  const name = displayText(decoded.title);
  return encryption === null ? name : `${name} · ${shared('decrypted', { ...encryption })}`;
});
</script>

{#if (title !== '' || isSensitive) && !(locked !== null && isDecoded)}
  <div class="facts sm hstack" data-testid="value-decoded">
    <span class="dim ell" {title} translate={decoded?.encryption === null ? 'no' : undefined}>{title}</span>
    {#if isDecoded && decoded?.hasManagedFields}
      <Button
        variant="quiet"
        size="sm"
        icon={decoding.showsManagedFields ? 'down' : 'right'}
        expanded={decoding.showsManagedFields}
        title={shared(decoding.showsManagedFields ? 'foldManagedFields' : 'showManagedFields')}
        testid="value-managed"
        onclick={() => (decoding.showsManagedFields = !decoding.showsManagedFields)}
      >managedFields</Button>
    {/if}
    {#if isDecoded && isRevealed && decoded?.title.startsWith('Secret ')}
      <Button
        variant="quiet"
        size="sm"
        pressed={decoding.showsStringData}
        testid="value-string-data"
        onclick={() => (decoding.showsStringData = !decoding.showsStringData)}
      >{w('decodeBase64')}</Button>
    {/if}
    {#if offersSchema}
      <Button variant="quiet" size="sm" testid="value-schemas" onclick={() => ondialog('schemas')}>
        {decoded === null ? w('assignType') : w('editSchemas')}
      </Button>
    {:else if decoded?.encryption}
      <Button variant="quiet" size="sm" icon="key" testid="value-keys" onclick={() => ondialog('encryption')}>
        {w('keys')}
      </Button>
    {/if}
    {#if text !== null && canCopy}
      <CopyButton {text} label={w(decoded?.language === 'json' ? 'copyJson' : 'copyYaml')} testid="value-copy" />
    {/if}
    {#if isSensitive}
      <RevealButton {isRevealed} onchange={onreveal} />
    {/if}
  </div>
{/if}
{#if decoding.error !== null}
  <Notice tone="danger">{shared('failed', { error: errorText(decoding.error) })}</Notice>
{:else if locked === null}
  <DecodeNotes values={[decoded]} />
{/if}
{#if stored === null}
  <Skeleton rows={6} columns={['60%']} />
{:else if text !== null && decoded !== null}
  <div class="value fill-column grow" data-mode={kind} data-testid="value-pane">
    <CodeEditor
      {subject}
      text={text.replace(/\n$/, '')}
      language={decoded.language}
      label={viewMessages('valueLabel')}
      testid="key-value"
      readOnly
      {wrap}
      {memory}
      {match}
      {typing}
      {onescape}
    />
  </div>
{:else if locked !== null && isDecoded}
  <EmptyState
    {title}
    text={decoded?.problems.map(({ message, ref }) => asSentence(message, ref)).join(' ')}
    testid="value-encrypted"
  >
    {#if locked.provider !== 'kms'}
      <Button icon="key" testid="value-keys" onclick={() => ondialog('encryption')}>{w('loadKeys')}</Button>
    {/if}
  </EmptyState>
{:else if hidesBytes || isDecoded}
  <EmptyState title={shared('masked')} text={shared('maskedText')} testid="value-masked" />
{:else}
  <ValuePane {subject} value={stored.value} {kind} {wrap} {memory} {match} {typing} {onescape} {onhex} />
{/if}

<style>
  .facts {
    gap: var(--s-1);
    flex: none;
    flex-wrap: wrap;
    justify-content: flex-end;
    min-height: 32px;
    padding: 3px var(--s-3) 3px var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .facts .ell {
    flex: 1 1 auto;
    min-width: 0;
  }
</style>

<script lang="ts">
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import ExactText from '#components/ExactText.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { plainText } from '#lib/bytes.ts';
import { deleteIf } from '#lib/code/actions.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatTtl, formatVersion } from '#lib/format.ts';
import { keysMessages } from '../messages.ts';
import { keysPastMessages } from '../past/messages.ts';
import { keysStoreMessages } from '../store-messages.ts';
import CopyAs from './CopyAs.svelte';
import { LeaseClock, READ_EVERY_MS } from './lease-clock.svelte.ts';
import { keyDetailMessages } from './messages.ts';
import { metadataFacts } from './metadata-facts.ts';

interface Props {
  key: Uint8Array;
  /** The key in display form. */
  text: string;
  detail: KeyDetail | null;
  isEditing: boolean;
  /** Whether the key is shown at a past revision. Its lease may have expired since. */
  isPast: boolean;
  /** The reason that restoring a past value is disabled, or null. */
  restoreRefusal: string | null;
  reach: ClientSettings;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** The reason that this value cannot be edited as it is shown, or null. */
  editRefusal: string | null;
  /** False hides Edit, Delete and Restore. */
  isWritable: boolean;
  client: ContractClient;
  clusterId: string;
  onedit: () => void;
  onrestore: () => void;
  ondelete: () => void;
  /** Called when the lease has expired, which has probably deleted the key. */
  onexpired: () => void;
}

const {
  key,
  text,
  detail,
  isEditing,
  isPast,
  restoreRefusal,
  reach,
  refusal,
  editRefusal,
  isWritable,
  client,
  clusterId,
  onedit,
  onrestore,
  ondelete,
  onexpired,
}: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);
const pastMessages = useMessages(keysPastMessages);
const storeMessages = useMessages(keysStoreMessages);

/** Longer folders are truncated so that the last segment stays visible. The tooltip has the full key. */
const LONG_FOLDER_CHARS = 160;
/** Below this, the remaining time is highlighted as about to expire. */
const EXPIRING_SECONDS = 5;
/** Servers revoke an expired lease after a short delay. */
const GRACE_MS = 700;

const slash = $derived(text.lastIndexOf('/', text.length - 2) + 1);
const lease = $derived(detail?.lease ?? null);
const hasLeases = $derived(app.cluster === null || can(app.cluster, 'leases'));
let clock = $state.raw<LeaseClock | null>(null);
const left = $derived(clock?.secondsLeft(app.nowMs) ?? null);
const isOver = $derived(clock !== null && (clock.hasEnded || left === 0));

// Poll the lease while its key is shown, because any client can renew it.
$effect(() => {
  if (lease === null || isPast || !hasLeases) {
    clock = null;
    return;
  }
  const next = new LeaseClock(client, clusterId, lease);
  next.begin(untrack(() => detail?.leaseTtl ?? null));
  clock = next;
  void next.read();
  const timer = setInterval(refresh, READ_EVERY_MS);
  return () => {
    clearInterval(timer);
    next.dispose();
  };
});
$effect(() => {
  if (!isOver) return;
  const timer = setTimeout(refresh, GRACE_MS);
  return () => clearTimeout(timer);
});

/** Reads the lease again, and also the key once the countdown is over. The lease may be renewed, overdue or gone. */
function refresh(): void {
  void clock?.read();
  if (isOver) onexpired();
}

const leaseText = $derived.by(() => {
  if (isPast) return '';
  if (clock === null || clock.hasEnded) return w('leaseEnded');
  const overdue = clock.secondsOverdue(app.nowMs);
  if (overdue !== null) return w('leaseOverdue', { time: formatTtl(overdue, app.i18n.language) });
  if (left === null) return '';
  const time = formatTtl(left, app.i18n.language);
  const granted = clock.grantedTtl;
  return granted === null
    ? w('leaseLeft', { left: time })
    : w('leaseOf', { left: time, granted: formatTtl(granted, app.i18n.language) });
});
</script>

<header>
  <h2 class="mono" title={text} data-testid="key-name">
    <span class="faint folder" class:long={slash > LONG_FOLDER_CHARS}><ExactText shown={text} to={slash} /></span
    ><span class="base"><ExactText shown={text} from={slash} /></span>
  </h2>
  <CopyButton text={plainText(key)} label={viewMessages('copyKey')} />
  <span class="acts">
    {#if detail !== null && (isPast || app.cluster?.snapshot !== undefined)}
      <ManifestsButton {client} place={{ key, isPrefix: false }} revision={detail.modRevision} size="sm" />
    {/if}
    {#if detail !== null && isWritable && isPast}
      <Button
        size="sm"
        icon="history"
        disabled={restoreRefusal !== null}
        title={restoreRefusal ?? ''}
        testid="past-restore"
        onclick={onrestore}
      >{pastMessages('restore')}</Button>
    {:else if detail !== null && isWritable && !isEditing}
      <Button
        size="sm"
        icon="edit"
        kbd="E"
        disabled={(refusal ?? editRefusal) !== null}
        title={refusal ?? editRefusal ?? ''}
        testid="key-edit"
        onclick={onedit}
      >{viewMessages('edit')}</Button>
    {/if}
    {#if app.cluster === null || can(app.cluster, 'watch')}
      <Button
        size="sm"
        variant="quiet"
        icon="activity"
        testid="key-watch"
        onclick={() => app.navigate('watch', { key: text })}
      >{w('watch')}</Button>
    {/if}
    {#if detail !== null && detail.metadata === undefined}
      {@const { modRevision } = detail}
      <CopyAs
        {reach}
        actions={[
          { verb: 'Read', action: () => ({ kind: 'get', key }) },
          { verb: 'Watch', action: () => ({ kind: 'watch', key, startRevision: modRevision + 1 }) },
          { verb: 'Delete', action: () => deleteIf(key, modRevision) },
        ]}
      />
    {/if}
    {#if detail !== null && isWritable}
      <Button
        size="sm"
        variant="danger"
        disabled={refusal !== null}
        title={refusal ?? ''}
        testid="key-delete"
        onclick={ondelete}
      >{viewMessages('delete')}</Button>
    {/if}
  </span>
</header>
{#if detail?.metadata !== undefined}
  {@const size = { label: viewMessages('size'), text: formatBytes(detail.valueBytes), isCode: false }}
  <dl class="strip" data-testid="key-metadata">
    {#each [size, ...metadataFacts(storeMessages, detail.metadata, app.nowMs)] as { label, text, isCode } (label)}
      <div>
        <dt>{label}</dt>
        <dd class:mono={isCode} class="wraps">{text}</dd>
      </div>
    {/each}
  </dl>
{:else if detail !== null}
  <dl class="strip">
    <div>
      <dt>{viewMessages('createRev')}</dt>
      <dd data-testid="key-create">{formatInteger(detail.createRevision)}</dd>
    </div>
    <div>
      <dt>{viewMessages('modRev')}</dt>
      <dd data-testid="key-mod">{formatInteger(detail.modRevision)}</dd>
    </div>
    <div>
      <dt>{viewMessages('version')}</dt>
      <dd data-testid="key-version">{formatVersion(detail.version)}</dd>
    </div>
    <div>
      <dt>{viewMessages('size')}</dt>
      <dd data-testid="key-size">{formatBytes(detail.valueBytes)}</dd>
    </div>
    <div>
      <dt>{viewMessages('lease')}</dt>
      <dd>
        {#if lease === null}
          <span class="faint">{viewMessages('noLease')}</span>
        {:else if !hasLeases}
          <!-- kine stores the TTL in seconds in place of a lease ID. -->
          <span data-testid="key-ttl">TTL {formatTtl(Number.parseInt(lease, 16), app.i18n.language)}</span>
        {:else}
          <button
            type="button"
            class="link mono"
            onclick={() => app.navigate('leases', { id: lease })}
          >{formatLeaseId(lease)}</button>
          <span
            class={left !== null && left < EXPIRING_SECONDS ? 't-danger' : 'faint'}
            data-testid="key-lease-left"
          >{leaseText}</span>
        {/if}
      </dd>
    </div>
  </dl>
{/if}

<style>
  header {
    display: flex;
    align-items: center;
    flex: none;
    /* A long key takes the full width and the actions wrap below it. */
    flex-wrap: wrap;
    gap: var(--s-1);
    min-height: var(--h-bar);
    padding: 6px var(--gutter);
  }
  .acts {
    display: flex;
    align-items: center;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: var(--s-1);
    margin-left: auto;
  }
  h2 {
    max-width: calc(100% - 32px);
    max-height: 100px;
    overflow: auto;
    font-size: var(--text-md);
    line-height: 20px;
    overflow-wrap: anywhere;
  }
  .long {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
  .strip {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-6);
    padding: 0 var(--gutter) var(--s-2);
    font-size: var(--text-sm);
    line-height: 18px;
  }
  .strip > div {
    min-width: 0;
    white-space: nowrap;
  }
  .wraps {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  dt {
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
  /* In a short window the value needs the space, so the name gets one line that keeps the end of the key visible. */
  @media (max-height: 560px) {
    header {
      flex-wrap: nowrap;
      min-height: 0;
      padding-block: var(--s-1) 2px;
    }
    .acts {
      flex-wrap: nowrap;
    }
    h2 {
      display: flex;
      overflow: hidden;
      white-space: nowrap;
    }
    .folder,
    .base {
      display: block;
      overflow: hidden;
      text-overflow: ellipsis;
    }
    .base {
      flex: none;
      max-width: 100%;
    }
    .strip {
      gap: 0 var(--s-4);
      padding-bottom: 0;
    }
    .strip > div {
      display: flex;
      align-items: baseline;
      gap: var(--s-1);
    }
  }
</style>

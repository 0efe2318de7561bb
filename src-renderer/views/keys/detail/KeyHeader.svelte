<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import KeyName from '#components/KeyName.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { plainText } from '#lib/bytes.ts';
import { deleteIf } from '#lib/code/actions.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { keysMessages } from '../messages.ts';
import { commandChoice } from './command-choice.ts';
import KeyFacts from './KeyFacts.svelte';
import { keyDetailMessages } from './messages.ts';
import type { Preferences } from './preferences.svelte.ts';

interface Props {
  key: Uint8Array;
  /** The key in display form. */
  text: string;
  detail: KeyDetail | null;
  /** Whether the key is shown at a past revision. */
  isPast: boolean;
  cluster: ClusterSummary;
  client: ContractClient;
  preferences: Preferences;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Null if the key has no unsaved change. */
  ondiscard: (() => void) | null;
  /** Null if the user can never delete the key. */
  ondelete: (() => void) | null;
  /** Called when the lease has expired, which has probably deleted the key. */
  onexpired: () => void;
}

const {
  key,
  text,
  detail,
  isPast,
  cluster,
  client,
  preferences,
  refusal,
  ondiscard,
  ondelete,
  onexpired,
}: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

let showsAllFacts = $state(false);

const isSnapshot = $derived(cluster.snapshot !== undefined);
const choices = $derived.by(() => {
  const revision = detail?.modRevision ?? 0;
  return [
    commandChoice(w('commandRead'), { kind: 'get', key }, cluster),
    commandChoice(w('commandWatch'), { kind: 'watch', key, startRevision: revision + 1 }, cluster),
    commandChoice(w('commandDelete'), deleteIf(key, revision), cluster),
  ];
});

function items(): MenuItem[] {
  const all: MenuItem[] = [];
  if (can(cluster, 'watch')) {
    const run = () => app.navigate('watch', { key: text });
    all.push({ id: 'key-watch', label: w('watch'), icon: 'activity', run });
  }
  all.push(
    {
      id: 'key-metadata',
      label: w(showsAllFacts ? 'hideMetadata' : 'showMetadata'),
      icon: 'info',
      run: () => (showsAllFacts = !showsAllFacts),
    },
    {
      id: 'key-wrap',
      label: w(preferences.wrap ? 'wrapOff' : 'wrapOn'),
      icon: 'log',
      run: () => preferences.setWrap(!preferences.wrap),
    },
  );
  if (ondiscard !== null) {
    const label = w('discardEdit');
    all.push({ id: 'key-discard', label, icon: 'close', separated: true, run: ondiscard });
  }
  if (ondelete !== null) {
    all.push({
      id: 'key-delete',
      label: viewMessages('delete'),
      icon: 'trash',
      danger: true,
      separated: ondiscard === null,
      refusal,
      run: ondelete,
    });
  }
  return all;
}

/** A name that is too long for its box shows its end. */
function scrollToEnd(name: HTMLElement): void {
  void text;
  name.scrollTop = name.scrollHeight;
}
</script>

<header>
  <div class="line">
    <h2 class="grow" data-testid="key-name" {@attach scrollToEnd}><KeyName shown={text} wrap /></h2>
    {#if detail !== null && (isPast || isSnapshot)}
      <ManifestsButton {client} target={{ key, isPrefix: false }} revision={detail.modRevision} size="sm" />
    {/if}
    <CopyButton text={plainText(key)} label={viewMessages('copyKey')} />
    <!-- No other client can connect to a snapshot. -->
    {#if can(cluster, 'etcd') && !isSnapshot}<CommandButton {choices} size="sm" testid="key-code" />{/if}
    <MoreButton label={w('more')} {items} size="sm" testid="key-menu" />
  </div>
  {#if detail !== null}
    <KeyFacts {detail} {isPast} showsAll={showsAllFacts} {cluster} {client} {onexpired} />
  {/if}
</header>

<style>
  header {
    flex: none;
    padding: var(--s-3) var(--gutter) var(--s-1);
  }
  .line {
    display: flex;
    align-items: flex-start;
    gap: 2px;
    margin-right: calc(-1 * var(--s-1));
  }
  h2 {
    max-height: 5lh;
    margin-block: 2px;
    overflow: auto;
    line-height: 20px;
  }
  /* In a short window the value needs the space. */
  @media (max-height: 560px) {
    header {
      padding-block: var(--s-1) 0;
    }
    h2 {
      max-height: 2lh;
    }
  }
</style>

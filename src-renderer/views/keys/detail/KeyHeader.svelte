<script lang="ts">
import CommandButton from '#components/commands/CommandButton.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import KeyName from '#components/KeyName.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { plainText } from '#lib/bytes.ts';
import { deleteIf } from '#lib/code/actions.ts';
import { useMessages } from '#lib/context.ts';
import type { ClusterProps } from '#lib/view.ts';
import { keysMessages } from '../messages.ts';
import { commandChoice } from './command-choice.ts';
import KeyFacts from './KeyFacts.svelte';
import { keyDetailMessages } from './messages.ts';
import type { Preferences } from './preferences.svelte.ts';

interface Props extends ClusterProps {
  key: Uint8Array;
  /** The key in display form. */
  text: string;
  detail: KeyDetail | null;
  /** Whether the key is shown at a past revision. */
  isPast: boolean;
  preferences: Preferences;
  /** Returns the items of the key's menu, which is the same as in its row. */
  keyItems: () => MenuItem[];
  /** Called when the lease has expired, which has probably deleted the key. */
  onexpired: () => void;
}

const { key, text, detail, isPast, cluster, client, preferences, keyItems, onexpired }: Props =
  $props();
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
  return [
    ...keyItems(),
    {
      id: 'key-metadata',
      label: w(showsAllFacts ? 'hideMetadata' : 'showMetadata'),
      icon: 'info',
      separated: true,
      run: () => (showsAllFacts = !showsAllFacts),
    },
    {
      id: 'key-wrap',
      label: w(preferences.wrap ? 'wrapOff' : 'wrapOn'),
      icon: 'log',
      run: () => preferences.setWrap(!preferences.wrap),
    },
  ];
}

/** A name that is too long for its box shows its last segment, from the start. */
function scrollToLastSegment(name: HTMLElement): () => void {
  void text;
  // Measuring now would force a layout before the editor has its text.
  const frame = requestAnimationFrame(() => {
    const last = name.querySelector('[data-last-segment]') ?? name;
    name.scrollTop += last.getBoundingClientRect().top - name.getBoundingClientRect().top;
  });
  return () => cancelAnimationFrame(frame);
}
</script>

<header>
  <div class="line">
    <h2 class="grow" data-testid="key-name" {@attach scrollToLastSegment}><KeyName shown={text} wrap /></h2>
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

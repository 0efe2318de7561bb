<!-- Leads from the undo of a lease change, which has skipped keys, to the deletions that History can restore. -->
<script lang="ts">
import type { KeyOrPrefix } from '#common/users/spans.ts';
import { useApp, useMessages } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import Notice from '../Notice.svelte';
import { keysBulkMessages } from './bulk-messages.ts';
import { expiryLink } from './expiry-link.ts';

interface Props {
  clusterId: string;
  /** The keys and prefixes that got the lease, or none if they are unknown. */
  places: readonly KeyOrPrefix[];
  /** A revision before the keys can have expired. */
  revision: number;
  /** Closes the dialog. */
  onleave: () => void;
}

const { clusterId, places, revision, onleave }: Props = $props();
const app = useApp();
const w = useMessages(keysBulkMessages);
const link = $derived(expiryLink(app, clusterId, places, revision));

function follow(): void {
  const { run } = link;
  onleave();
  run();
}
</script>

<Notice tone="warn" testid="expired-keys">
  {w('expired')}
  {#snippet action()}<Button size="sm" testid="expired-restore" onclick={follow}>{link.label}</Button>{/snippet}
</Notice>

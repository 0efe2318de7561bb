<script lang="ts">
import type { QuotaWarning } from '../../../src-main/contract/clusters/summary.ts';
import Button from '../../components/Button.svelte';
import Notice from '../../components/Notice.svelte';
import { useApp, useMessages } from '../../lib/context.ts';
import { formatBytes, joinSentences } from '../../lib/format.ts';
import { overviewMessages } from './messages.ts';

const { warning }: { warning: QuotaWarning } = $props();
const app = useApp();
const w = useMessages(overviewMessages);

const { percent, quotaBytes, fullInMinutes: minutes } = $derived(warning);
</script>

<Notice tone="warn" isSpoken={false} testid="overview-quota">
  {joinSentences(
    w('quotaUsed', { percent, quota: formatBytes(quotaBytes) }),
    minutes === null ? '' : w('quotaSoon', { minutes }),
  )}
  {#snippet action()}
    <Button size="sm" onclick={() => app.navigate('storage')}>{w('quotaOpen')}</Button>
  {/snippet}
</Notice>

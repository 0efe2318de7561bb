<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import type { HashCheck } from './hash-check.svelte.ts';
import { storageMessages } from './messages.ts';
import { outliers } from './outliers.ts';

interface Props {
  alarms: StorageView['alarms'];
  hashes: HashCheck;
  disabledReason: string;
  oncompare: () => void;
}

const { alarms, hashes, disabledReason, oncompare }: Props = $props();
const w = useMessages(storageMessages);

/** etcd uses member ID 0 if it cannot determine which member is corrupt. */
const named = $derived(alarms.filter(({ memberId }) => !/^0+$/.test(memberId)));
const title = $derived(
  named.length === 0
    ? w('alarmCorruptNobody')
    : w('alarmCorrupt', { names: named.map(({ name }) => name).join(', ') }),
);
const text = $derived.by(() => {
  if (hashes.result === null) return w('corruptCompare');
  const odd = outliers(hashes.result);
  if (odd === null) return w('corruptNoMajority');
  return odd.length === 0 ? w('corruptNone') : w('corruptOdd', { names: odd.join(', ') });
});
</script>

<Notice tone="danger" testid="alarm-corrupt">
  <b>{title}</b>
  {text}
  {#snippet action()}
    <Button size="sm" haspopup="dialog" disabled={disabledReason !== ''} title={disabledReason} onclick={oncompare}>
      {w('corruptDo')}
    </Button>
  {/snippet}
</Notice>

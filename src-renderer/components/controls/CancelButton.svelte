<!-- Closes a dialog. The label changes to Close once the operation has started, because closing does not cancel it. -->
<script lang="ts">
import { useT } from '#lib/context.ts';
import Button from './Button.svelte';

interface Props {
  running: boolean;
  onclose: () => void;
}

const { running, onclose }: Props = $props();
const t = useT();
</script>

<Button
  kbd={running ? undefined : 'Esc'}
  title={running ? t('common.goesOn') : undefined}
  onclick={onclose}
>{running ? t('common.close') : t('common.cancel')}</Button>

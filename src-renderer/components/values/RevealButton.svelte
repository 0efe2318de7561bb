<script lang="ts">
import { useApp, useMessages } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import { valueMessages } from './messages.ts';

interface Props {
  isRevealed: boolean;
  onchange: (isRevealed: boolean) => void;
}

const { isRevealed, onchange }: Props = $props();
const app = useApp();
const w = useMessages(valueMessages);
</script>

<Button
  size="sm"
  icon={isRevealed ? 'shieldOff' : 'shield'}
  title={isRevealed ? undefined : w(app.hidesValues ? 'hiddenText' : 'masked')}
  testid="value-reveal"
  onclick={() => onchange(!isRevealed)}
>{isRevealed ? w('hide') : w('reveal')}</Button>

// A view can stay mounted while another one is shown (`app/ViewStack.svelte`). Call these during component initialisation.
import { getContext, setContext } from 'svelte';

const IS_SHOWN = Symbol('isShown');

export function setIsShown(isShown: () => boolean): void {
  setContext(IS_SHOWN, isShown);
}

/** Returns a reactive check of whether the component's view is shown. Outside a view, it is always true. */
export function useIsShown(): () => boolean {
  return getContext<(() => boolean) | undefined>(IS_SHOWN) ?? (() => true);
}

/** Like `$effect`, but cleaned up while the view is hidden. Use it for streams, polls and global listeners. */
export function whileShown(effect: Parameters<typeof $effect>[0]): void {
  const isShown = useIsShown();
  $effect(() => (isShown() ? effect() : undefined));
}

import { type Component, flushSync, mount, unmount } from 'svelte';
import { onTestFinished } from 'vitest';

/** Mounts a component until the test ends, and returns its container. Call `flushSync` after each change. */
export function render<Props extends object>(
  component: Component<Props>,
  props: NoInfer<Props>,
): HTMLElement {
  const target = document.body.appendChild(document.createElement('div'));
  const instance = mount(component, { target, props });
  flushSync();
  onTestFinished(async () => {
    await unmount(instance);
    target.remove();
  });
  return target;
}

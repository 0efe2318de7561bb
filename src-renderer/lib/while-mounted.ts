import { onDestroy } from 'svelte';

/**
 * Returns a function that calls `run` only while the current component is mounted, and returns whether it did. A dialog
 * closes itself through it after a write, so that a late result does not close a dialog that was opened since.
 */
export function whileMounted(run: () => void): () => boolean {
  let isMounted = true;
  onDestroy(() => {
    isMounted = false;
  });
  return () => {
    if (!isMounted) return false;
    run();
    return true;
  };
}

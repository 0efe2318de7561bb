import { untrack } from 'svelte';

interface OpenRow {
  /** Identifies the row in the detail pane; null if there is none. */
  id: unknown;
  isListed: boolean;
  /** Changes whenever the user changes the filter. */
  filter?: unknown;
}

/**
 * Closes a detail pane once its row has left the list, so that its buttons never act on a hidden row. A row that is
 * opened by a link or an ID may not be listed yet, and stays until the filter changes.
 */
export function closeWhenUnlisted(read: () => OpenRow, close: () => void): void {
  let last: OpenRow | null = null;
  $effect.pre(() => {
    const [before, now] = [last, read()];
    last = now;
    if (now.id === null || now.isListed || before?.id !== now.id) return;
    if (before?.isListed || before?.filter !== now.filter) untrack(close);
  });
}

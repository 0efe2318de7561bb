import { MAX_BULK_KEYS } from '#contract/keys/bulk-limits.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { keysMessages } from '../messages.ts';
import { MAX_MARKED_FOLDERS } from './marked-folders.svelte.ts';
import { keysListMessages } from './messages.ts';

/** Returns a function that shows a toast about a selection limit. Must be called during component initialisation. */
export function useMarkLimit(): (of: 'keys' | 'folders') => void {
  const app = useApp();
  const w = useMessages(keysMessages);
  const l = useMessages(keysListMessages);
  return (of) =>
    app.toasts.failed(
      of === 'keys'
        ? w('markLimit', { max: MAX_BULK_KEYS })
        : l('markFolders', { max: MAX_MARKED_FOLDERS }),
    );
}

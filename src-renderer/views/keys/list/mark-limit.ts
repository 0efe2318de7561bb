import { useApp, useMessages } from '../../../lib/context.ts';
import { MAX_MARKED } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import { MAX_MARKED_FOLDERS } from './marked-folders.svelte.ts';
import { keysListMessages } from './messages.ts';

/** Says of what no more can be marked. To be called while a component is made. */
export function useMarkLimit(): (of: 'keys' | 'folders') => void {
  const app = useApp();
  const w = useMessages(keysMessages);
  const l = useMessages(keysListMessages);
  return (of) =>
    app.toasts.failed(
      of === 'keys'
        ? w('markLimit', { max: MAX_MARKED })
        : l('markFolders', { max: MAX_MARKED_FOLDERS }),
    );
}

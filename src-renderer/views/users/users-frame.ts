import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { usersMessages } from './messages.ts';

/** Returns the props of `FormDialog` that the dialogs of this view share. */
export function usersFrame(w: MessageLookup<typeof usersMessages.en>) {
  return { testid: 'users-dialog', submitTestid: 'users-do', busyLabel: w('saving') };
}

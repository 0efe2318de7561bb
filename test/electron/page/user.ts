/** Captures the user input that Electron reports to the app. */
import type { ContextMenuParams, Input } from 'electron';
import { CLOSE_KEY } from '../messages.ts';

export type NotifyUser = (
  channel: 'context-menu' | 'before-input-event' | typeof CLOSE_KEY,
  details: object,
) => void;

export function followUser(notify: NotifyUser): void {
  // The page's own listeners come first: docs/api/web-contents.md, "Event: 'context-menu'".
  window.addEventListener('contextmenu', (event) =>
    setTimeout(() => {
      if (!event.defaultPrevented) notify('context-menu', contextOf(event));
    }),
  );
  window.addEventListener(
    'keydown',
    ({ key, code, ctrlKey, metaKey, altKey, shiftKey }) => {
      const modifiers = { control: ctrlKey, meta: metaKey, alt: altKey, shift: shiftKey };
      notify('before-input-event', {
        type: 'keyDown',
        key,
        code,
        ...modifiers,
      } satisfies Partial<Input>);
    },
    { capture: true },
  );
  // The menu gets only the keys that the page leaves unhandled.
  window.addEventListener('keydown', (event) => {
    if (event.key !== 'w' || !(event.ctrlKey || event.metaKey)) return;
    setTimeout(() => {
      if (!event.defaultPrevented) notify(CLOSE_KEY, {});
    });
  });
}

function contextOf({ target, clientX: x, clientY: y }: MouseEvent): Partial<ContextMenuParams> {
  const element = target as HTMLElement;
  const link = element.closest('a');
  const selectionText = String(getSelection());
  const isEditable = element.matches('input, textarea, [contenteditable]');
  const flags = { canUndo: false, canRedo: false, canDelete: false, canEditRichly: false };
  return {
    x,
    y,
    linkURL: link?.href ?? '',
    selectionText,
    isEditable,
    menuSourceType: 'mouse',
    misspelledWord: '',
    dictionarySuggestions: [],
    editFlags: {
      ...flags,
      canCut: isEditable && selectionText !== '',
      canCopy: selectionText !== '',
      canPaste: isEditable,
      canSelectAll: true,
    },
  };
}

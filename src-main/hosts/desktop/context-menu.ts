/** Builds the native context menu, which appears wherever the renderer has no menu of its own. */
import { externalUrl } from '../security/window-policy.ts';
import { type MenuItem, type Role, SEPARATOR } from './menus.ts';
import type { NativeMessages } from './messages.ts';

/** The fields of Electron's ContextMenuParams that are used. */
export interface ContextTarget {
  linkURL: string;
  selectionText: string;
  isEditable: boolean;
  misspelledWord: string;
  dictionarySuggestions: readonly string[];
  editFlags: Record<
    'canUndo' | 'canRedo' | 'canCut' | 'canCopy' | 'canPaste' | 'canSelectAll',
    boolean
  >;
}

export interface ContextMenuOptions {
  messages: NativeMessages;
  isMac: boolean;
  target: ContextTarget;
  openLink(url: string): void;
  copyText(text: string): void;
  /** Replaces the misspelled word. */
  replace(word: string): void;
  learn(word: string): void;
  /** Looks the selection up in the macOS dictionary. */
  lookUp(): void;
}

/** Returns an empty list if there is nothing to offer. */
export function contextMenu(options: ContextMenuOptions): MenuItem[] {
  const groups = [spelling(options), lookUpItems(options), link(options), editing(options)];
  return groups
    .filter((group) => group.length > 0)
    .flatMap((group, index) => (index === 0 ? group : [SEPARATOR, ...group]));
}

function spelling({ messages, target, replace, learn }: ContextMenuOptions): MenuItem[] {
  const { misspelledWord, dictionarySuggestions } = target;
  if (misspelledWord === '') return [];
  const none = { label: messages.noSuggestions, enabled: false };
  const suggestions = dictionarySuggestions.map((word) => ({
    label: word,
    click: () => replace(word),
  }));
  return [
    ...(suggestions.length === 0 ? [none] : suggestions),
    { label: messages.learnWord, click: () => learn(misspelledWord) },
  ];
}

function lookUpItems({ messages, isMac, target, lookUp }: ContextMenuOptions): MenuItem[] {
  return isMac && target.selectionText.trim() !== ''
    ? [{ label: messages.lookUp, click: () => lookUp() }]
    : [];
}

/** Offers external links only, because links within the app do not work elsewhere. */
function link({ messages, target, openLink, copyText }: ContextMenuOptions): MenuItem[] {
  const url = externalUrl(target.linkURL);
  if (url === null) return [];
  return [
    { label: messages.openLink, click: () => openLink(url) },
    { label: messages.copyLink, click: () => copyText(url) },
  ];
}

function editing({ messages, target }: ContextMenuOptions): MenuItem[] {
  const { editFlags: can, isEditable } = target;
  const item = (role: Role, label: string, enabled: boolean) => ({ role, label, enabled });
  const copy = item('copy', messages.copy, can.canCopy);
  if (!isEditable) return target.selectionText === '' ? [] : [copy];
  return [
    item('undo', messages.undo, can.canUndo),
    item('redo', messages.redo, can.canRedo),
    SEPARATOR,
    item('cut', messages.cut, can.canCut),
    copy,
    item('paste', messages.paste, can.canPaste),
    item('selectAll', messages.selectAll, can.canSelectAll),
  ];
}

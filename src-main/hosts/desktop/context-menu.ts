/** What a right click in the page offers, where the page has no menu of its own. */
import { externalUrl } from '../security/window-policy.ts';
import { type MenuItem, type Role, SEPARATOR } from './menus.ts';
import type { NativeMessages } from './messages.ts';

/** The part of Electron's ContextMenuParams that matters. */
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
  words: NativeMessages;
  isMac: boolean;
  target: ContextTarget;
  openLink(url: string): void;
  copyText(text: string): void;
  /** In the place of the misspelled word. */
  replace(word: string): void;
  learn(word: string): void;
  /** macOS: the system's dictionary, for what is selected. */
  lookUp(): void;
}

/** Nothing to offer: an empty list. */
export function contextMenu(options: ContextMenuOptions): MenuItem[] {
  const groups = [spelling(options), lookingUp(options), link(options), editing(options)];
  return groups
    .filter((group) => group.length > 0)
    .flatMap((group, index) => (index === 0 ? group : [SEPARATOR, ...group]));
}

function spelling({ words, target, replace, learn }: ContextMenuOptions): MenuItem[] {
  const { misspelledWord, dictionarySuggestions } = target;
  if (misspelledWord === '') return [];
  const none = { label: words.noSuggestions, enabled: false };
  const suggestions = dictionarySuggestions.map((word) => ({
    label: word,
    click: () => replace(word),
  }));
  return [
    ...(suggestions.length === 0 ? [none] : suggestions),
    { label: words.learnWord, click: () => learn(misspelledWord) },
  ];
}

function lookingUp({ words, isMac, target, lookUp }: ContextMenuOptions): MenuItem[] {
  return isMac && target.selectionText.trim() !== ''
    ? [{ label: words.lookUp, click: () => lookUp() }]
    : [];
}

/** Links within the app lead nowhere from elsewhere. */
function link({ words, target, openLink, copyText }: ContextMenuOptions): MenuItem[] {
  const url = externalUrl(target.linkURL);
  if (url === null) return [];
  return [
    { label: words.openLink, click: () => openLink(url) },
    { label: words.copyLink, click: () => copyText(url) },
  ];
}

function editing({ words, target }: ContextMenuOptions): MenuItem[] {
  const { editFlags: can, isEditable } = target;
  const item = (role: Role, label: string, enabled: boolean) => ({ role, label, enabled });
  const copy = item('copy', words.copy, can.canCopy);
  if (!isEditable) return target.selectionText === '' ? [] : [copy];
  return [
    item('undo', words.undo, can.canUndo),
    item('redo', words.redo, can.canRedo),
    SEPARATOR,
    item('cut', words.cut, can.canCut),
    copy,
    item('paste', words.paste, can.canPaste),
    item('selectAll', words.selectAll, can.canSelectAll),
  ];
}

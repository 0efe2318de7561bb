import { describe, expect, it } from 'vitest';
import { type ContextMenuOptions, type ContextTarget, contextMenu } from './context-menu.ts';
import { nativeMessages } from './messages.ts';
import { type KeyInput, nextZoom, zoomStepOf } from './zoom.ts';

const all = {
  canUndo: true,
  canRedo: true,
  canCut: true,
  canCopy: true,
  canPaste: true,
  canSelectAll: true,
};
const nothing: ContextTarget = {
  linkURL: '',
  selectionText: '',
  isEditable: false,
  misspelledWord: '',
  dictionarySuggestions: [],
  editFlags: all,
};

function menuOf(target: Partial<ContextTarget>, options: Partial<ContextMenuOptions> = {}) {
  const done: string[] = [];
  const note = (word: string) => (text?: string) => void done.push(`${word} ${text ?? ''}`.trim());
  const items = contextMenu({
    messages: nativeMessages('en', ''),
    isMac: false,
    target: { ...nothing, ...target },
    openLink: note('open'),
    copyText: note('copy'),
    replace: note('replace'),
    learn: note('learn'),
    lookUp: note('look up'),
    ...options,
  });
  for (const item of items) if (item.enabled !== false) item.click?.();
  return { done, labels: items.map(({ type, label }) => label ?? type) };
}

describe('the context menu', () => {
  it('is empty without a selection, a field or an external link', () => {
    expect(menuOf({}).labels).toEqual([]);
    expect(menuOf({ linkURL: 'app://raftdeck/index.html#/c/dev/keys' }).labels).toEqual([]);
  });

  it('offers to copy selected text, and to open or copy an external link', () => {
    expect(menuOf({ selectionText: 'x' }).labels).toEqual(['Copy']);
    const link = menuOf({ linkURL: 'https://etcd.io/docs/', selectionText: 'docs' });
    expect(link.labels).toEqual(['Open link in browser', 'Copy link', 'separator', 'Copy']);
    expect(link.done).toEqual(['open https://etcd.io/docs/', 'copy https://etcd.io/docs/']);
  });

  it('offers translated edit commands in a field, and disables the unavailable ones', () => {
    const editFlags = { ...all, canCut: false, canCopy: false };
    const items = contextMenu({
      messages: nativeMessages('zh', ''),
      isMac: false,
      target: { ...nothing, isEditable: true, editFlags },
      openLink() {},
      copyText() {},
      replace() {},
      learn() {},
      lookUp() {},
    });
    const off = items.filter(({ enabled }) => enabled === false);
    expect(off.map(({ role }) => role)).toEqual(['cut', 'copy']);
    expect(items.map(({ role }) => role)).toContain('paste');
    for (const { label } of items) expect(label ?? '中').toMatch(/[\u4e00-\u9fff]/);
  });

  it('offers spelling suggestions, and Look up on macOS', () => {
    const word = { isEditable: true, misspelledWord: 'clustr', selectionText: 'clustr' };
    const { done, labels } = menuOf(
      { ...word, dictionarySuggestions: ['cluster', 'clusters'] },
      { isMac: true },
    );
    expect(done).toEqual(['replace cluster', 'replace clusters', 'learn clustr', 'look up']);
    expect(labels.slice(0, 5)).toEqual([
      ...['cluster', 'clusters', 'Add to dictionary', 'separator', 'Look up'],
    ]);
    expect(menuOf(word).labels[0]).toBe('No suggestions');
  });
});

describe('zoom', () => {
  const key = (name: string, more: Partial<KeyInput> = {}): KeyInput => ({
    type: 'keyDown',
    key: name,
    control: true,
    meta: false,
    alt: false,
    ...more,
  });

  it('recognises plus, minus and zero with the modifier of the platform', () => {
    const steps = ['=', '+', '-', '_', '0', 'a'].map((name) => zoomStepOf(key(name), false));
    expect(steps).toEqual(['in', 'in', 'out', 'out', 'reset', null]);
    expect(zoomStepOf(key('='), true)).toBeNull();
    expect(zoomStepOf(key('=', { control: false, meta: true }), true)).toBe('in');
    expect(zoomStepOf(key('=', { type: 'keyUp' }), false)).toBeNull();
    // AltGr, which types "=" or "0" on some keyboards, is reported as Ctrl+Alt.
    expect(zoomStepOf(key('0', { alt: true }), false)).toBeNull();
  });

  it('stays within its limits, and can be reset', () => {
    expect(nextZoom(0, 'in')).toBe(0.5);
    expect(nextZoom(5, 'in')).toBe(5);
    expect(nextZoom(-4, 'out')).toBe(-4);
    expect(nextZoom(3, 'reset')).toBe(0);
  });
});

import { undo } from '@codemirror/commands';
import { foldEffect, foldedRanges } from '@codemirror/language';
import { searchPanelOpen } from '@codemirror/search';
import { expect, onTestFinished, test, vi } from 'vitest';
import { editorViewIn } from '../testing/editor-view.ts';
import { CodeEditorView, type EditorSettings } from './code-editor.ts';

const READ_ONLY: EditorSettings = {
  language: 'json',
  notation: 'text',
  readOnly: true,
  wrap: true,
  label: 'Value',
  testid: 'value',
  phrases: {},
  baseline: null,
  tabLeaves: false,
};

function open(text: string, settings = READ_ONLY) {
  const host = document.createElement('div');
  const root = host.attachShadow({ mode: 'open' });
  const onedit = vi.fn();
  const editor = new CodeEditorView(root, text, settings, { onedit, onescape: () => {} });
  return { editor, onedit, view: editorViewIn(host) };
}

test('cancels typing over a read-only text, for which the browser would add inline styles', () => {
  const { editor, onedit, view } = open('{"a":1}');
  onTestFinished(() => editor.dispose());
  editor.selectAll();

  const typed = { inputType: 'insertText', data: '(', cancelable: true };
  const event = new InputEvent('beforeinput', typed);
  view.contentDOM.dispatchEvent(event);
  expect(event.defaultPrevented).toBe(true);
  expect(onedit).not.toHaveBeenCalled();
});

test('the next value reuses the view, without the text, history, folds, selection or Find of the previous one', () => {
  const editable = { ...READ_ONLY, readOnly: false };
  const first = open('{\n"password": 1\n}', editable);
  first.editor.type(' ');
  first.view.dispatch({ effects: foldEffect.of({ from: 2, to: 17 }) });
  first.editor.selectAll();
  first.editor.find();
  first.editor.dispose();
  expect(first.view.dom.textContent).toBe('');

  const { editor, view, onedit } = open('{\n"a much longer name": 2\n}', editable);
  onTestFinished(() => editor.dispose());
  expect(view).toBe(first.view);
  expect([undo(view), foldedRanges(view.state).size, searchPanelOpen(view.state)]).toEqual([
    false,
    0,
    false,
  ]);
  expect(view.state.selection.main.empty).toBe(true);
  editor.type('x');
  expect([first.onedit.mock.calls.length, onedit.mock.calls.length]).toEqual([1, 1]);
});

test('a view that has scrolled is not reused, and two open editors never share one', () => {
  const [first, second] = [open('1'), open('2')];
  expect(second.view).not.toBe(first.view);
  for (const { editor, view } of [first, second]) {
    view.scrollDOM.dispatchEvent(new Event('scroll'));
    editor.dispose();
  }
  const { editor, view } = open('3');
  onTestFinished(() => editor.dispose());
  expect([view === first.view, view === second.view]).toEqual([false, false]);
});

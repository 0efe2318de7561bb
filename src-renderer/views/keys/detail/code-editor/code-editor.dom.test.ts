import { undo } from '@codemirror/commands';
import { foldEffect, foldedRanges } from '@codemirror/language';
import { searchPanelOpen } from '@codemirror/search';
import { Prec, StateEffect } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { expect, onTestFinished, test, vi } from 'vitest';
import { editorViewIn } from '../testing/editor-view.ts';
import { CodeEditorView, type EditorSettings, type EditorStart } from './code-editor.ts';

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
const EDITABLE: EditorSettings = { ...READ_ONLY, readOnly: false };

function open(text: string, settings = READ_ONLY, start: EditorStart = {}) {
  const host = document.createElement('div');
  const root = host.attachShadow({ mode: 'open' });
  const onedit = vi.fn();
  const editor = new CodeEditorView(root, text, settings, { onedit, onescape: () => {} }, start);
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
  const first = open('{\n"password": 1\n}', EDITABLE);
  first.editor.type(' ');
  first.view.dispatch({ effects: foldEffect.of({ from: 2, to: 17 }) });
  first.editor.selectAll();
  first.editor.find();
  first.editor.dispose();
  // CodeMirror leaves a no-break space after an announcement, which an earlier test may have made in this view.
  expect(first.view.dom.textContent.replace('\u00a0', '')).toBe('');

  const { editor, view, onedit } = open('{\n"a much longer name": 2\n}', EDITABLE);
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

test('drops a scroll position that belongs to a longer text', () => {
  const { editor: viewer } = open('line\n'.repeat(300));
  const left = viewer.captureState() ?? expect.unreachable();
  viewer.dispose();
  const scroll = EditorView.scrollIntoView(1_400);
  const { editor, view, onedit } = open('none', EDITABLE, { left: { ...left, scroll } });
  onTestFinished(() => editor.dispose());
  const onerror = vi.fn();
  view.dispatch({ effects: StateEffect.appendConfig.of(EditorView.exceptionSink.of(onerror)) });
  editor.type('x');
  expect([onerror.mock.calls, onedit.mock.calls[0]?.[0]]).toEqual([[], 'xnone']);
});

test('reports an edit although another listener throws, and after a replacement has failed', () => {
  const { editor, view, onedit } = open('a', EDITABLE);
  onTestFinished(() => editor.dispose());
  const fail = () => {
    throw new Error('planted');
  };
  const broken = [
    Prec.highest(EditorView.updateListener.of(fail)),
    EditorView.exceptionSink.of(() => {}),
  ];
  view.dispatch({ effects: StateEffect.appendConfig.of(broken) });
  vi.spyOn(view, 'dispatch').mockImplementationOnce(fail);
  expect(() => editor.setText('b')).toThrow('planted');
  editor.type('x');
  expect(onedit.mock.calls.map(([text]) => text)).toEqual(['xa']);
});

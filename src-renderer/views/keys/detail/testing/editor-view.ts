import { EditorView } from '@codemirror/view';
import { flushSync } from 'svelte';

/** Returns the CodeMirror instance inside the shadow root of a mounted `CodeEditor`. */
export function editorViewIn(host: HTMLElement): EditorView {
  const dom = host.shadowRoot?.querySelector<HTMLElement>('.cm-editor');
  const view = dom ? EditorView.findFromDOM(dom) : null;
  if (view === null) throw new Error('The element contains no editor.');
  return view;
}

export function pressCtrl({ contentDOM }: EditorView, key: string): void {
  contentDOM.dispatchEvent(new KeyboardEvent('keydown', { key, ctrlKey: true, cancelable: true }));
  flushSync();
}

import type { Extension } from '@codemirror/state';
import { EditorView } from '@codemirror/view';

/**
 * Handles typing over a selection. The browser's default would copy the selection's styling as inline styles, which
 * violates the content security policy. In a viewer it handles all typing, because the viewer is locked again before
 * the browser's default would run.
 */
export function typedText(isViewer: boolean): Extension {
  return EditorView.domEventHandlers({
    beforeinput(event, view) {
      const { state } = view;
      // CodeMirror would let the browser edit a read-only text, and restore it afterwards.
      if (state.readOnly) return true;
      const isTyped = event.inputType === 'insertText' && !event.isComposing && event.data !== null;
      if (!isTyped) return false;
      const { from, to } = selectedNow(view);
      if (from === to && !isViewer) return false;
      event.preventDefault();
      const insert = state.toText(event.data ?? '');
      view.dispatch({
        changes: { from, to, insert },
        selection: { anchor: from + insert.length },
        userEvent: 'input.type',
        scrollIntoView: true,
      });
      return true;
    },
  });
}

/**
 * Returns the range that typing will replace. CodeMirror learns late about selections made by an input method or a
 * screen reader, so its own selection can be stale.
 */
function selectedNow(view: EditorView): { from: number; to: number } {
  const { contentDOM, root } = view;
  // Only Chromium has a selection per shadow root. Other browsers use the document's selection.
  const { getSelection } = root as { getSelection?: () => Selection | null };
  const selection = getSelection?.call(root) ?? document.getSelection();
  const { anchorNode, anchorOffset = 0, focusNode, focusOffset = 0 } = selection ?? {};
  if (!anchorNode || !focusNode) return view.state.selection.main;
  if (!contentDOM.contains(anchorNode) || !contentDOM.contains(focusNode)) {
    return view.state.selection.main;
  }
  const anchor = view.posAtDOM(anchorNode, anchorOffset);
  const head = view.posAtDOM(focusNode, focusOffset);
  return { from: Math.min(anchor, head), to: Math.max(anchor, head) };
}

/** Keeps one CodeMirror view for all values, so that opening a key only replaces its state. */
import { EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';

/** The view that no editor uses. Its state is empty, so it retains no value. */
let spare: EditorView | null = null;
const scrolled = new WeakSet<EditorView>();

/** Shows a state in a shadow root, until the view is released. */
export function acquireView(root: ShadowRoot, state: EditorState): EditorView {
  const view = spare ?? createView(root);
  spare = null;
  view.setRoot(root);
  view.setState(state);
  root.append(view.dom);
  return view;
}

export function releaseView(view: EditorView): void {
  // CodeMirror would apply an unfinished composition, or its last scroll position, to the next value.
  if (spare !== null || view.compositionStarted || scrolled.has(view)) {
    view.destroy();
    return;
  }
  view.dom.remove();
  view.setState(EditorState.create());
  spare = view;
}

function createView(root: ShadowRoot): EditorView {
  const view = new EditorView({ root });
  view.scrollDOM.addEventListener('scroll', () => scrolled.add(view));
  // A dialog returns the focus to the shadow host, which passes it to the scroller instead of the text.
  // Moving it during `focus` would suppress `focusin`, which `keepFocus` needs to follow the focus.
  view.scrollDOM.addEventListener('focusin', ({ target, currentTarget }) => {
    if (target === currentTarget) view.focus();
  });
  return view;
}

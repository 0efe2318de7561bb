/**
 * Keeps one CodeMirror view for all values, so that opening a key only replaces its state. The view lives in a shadow
 * root because the content security policy forbids inline style elements, and inside a shadow root CodeMirror uses
 * constructed style sheets instead.
 */
import { EditorState } from '@codemirror/state';
import { EditorView } from '@codemirror/view';

export interface EditorHost {
  element: HTMLElement;
  view: EditorView;
  hasScrolled: boolean;
}

/** The host that no editor uses. Its state is empty, so it retains no value. */
let spare: EditorHost | null = null;

/** Shows a state in `parent`, until the host is released. */
export function acquireHost(parent: HTMLElement, state: EditorState): EditorHost {
  const host = spare ?? createHost();
  spare = null;
  host.view.setState(state);
  parent.append(host.element);
  return host;
}

export function releaseHost(host: EditorHost): void {
  const { element, view } = host;
  // CodeMirror would apply an unfinished composition, or its last scroll position, to the next value.
  const isReusable = spare === null && !view.compositionStarted && !host.hasScrolled;
  element.remove();
  if (isReusable) {
    view.setState(EditorState.create());
    spare = host;
  } else view.destroy();
}

function createHost(): EditorHost {
  const element = document.createElement('div');
  element.className = 'code';
  element.dataset.ready = 'true';
  const root = element.attachShadow({ mode: 'open', delegatesFocus: true });
  const view = new EditorView({ parent: root, root });
  // A dialog returns the focus to the shadow host, which passes it to the scroller instead of the text.
  // Moving it during `focus` would suppress `focusin`, which `keepFocus` needs to follow the focus.
  view.scrollDOM.addEventListener('focusin', ({ target, currentTarget }) => {
    if (target === currentTarget) view.focus();
  });
  const host = { element, view, hasScrolled: false };
  view.scrollDOM.addEventListener('scroll', () => {
    host.hasScrolled = true;
  });
  return host;
}

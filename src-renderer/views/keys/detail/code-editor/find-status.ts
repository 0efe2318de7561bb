/** Adds a note to Find if nothing matches, and offers the escaped spelling if the text has that instead. */
import { findNext, getSearchQuery, SearchQuery, setSearchQuery } from '@codemirror/search';
import { EditorView } from '@codemirror/view';

export const findStatus = EditorView.updateListener.of(
  ({ view, state, startState, docChanged }) => {
    const panel = view.dom.querySelector('.cm-search');
    if (panel === null) return;
    const query = getSearchQuery(state);
    let status = panel.querySelector('output');
    if (status !== null && !docChanged && query === getSearchQuery(startState)) return;
    status ??= panel.insertBefore(document.createElement('output'), panel.querySelector('br'));
    const content = describe(view, query);
    const text = typeof content === 'string' ? content : content.textContent;
    if (text !== status.textContent) status.replaceChildren(content);
  },
);

function describe(view: EditorView, query: SearchQuery): string | HTMLElement {
  const { state } = view;
  const isFound = (one: SearchQuery) => !one.getCursor(state).next().done;
  // A half-typed pattern may never finish on a long text.
  if (!query.valid || query.regexp || isFound(query)) return '';
  const unicode = query.search.replace(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  const escaped = [unicode, unicode.replaceAll('/', '\\/'), query.search.replaceAll('/', '\\/')]
    .filter((search) => search !== query.search)
    .map((search) => new SearchQuery({ search, replace: query.replace }))
    .find(isFound);
  if (escaped === undefined) return state.phrase('No matches');
  const button = document.createElement('button');
  button.className = 'cm-button';
  button.textContent = state.phrase('Find as $', escaped.search);
  button.addEventListener('click', () => {
    view.dispatch({ effects: setSearchQuery.of(escaped) });
    findNext(view);
    view.focus();
  });
  return button;
}

// What belongs to the user on a page, and must survive another client's write.
import type { EditorView } from '@codemirror/view';

export interface Fact {
  /** The fact holds if any of these readings is unchanged. */
  readings: string[];
  /** The fact is void once this text has left the editors, because the write itself has changed it. */
  quote?: string;
  /** It belongs to a row below the viewport, which a virtual list unmounts when rows arrive above it. */
  mayUnmount?: boolean;
}

export interface UserState {
  facts: Record<string, Fact>;
  /** The texts of all editors. */
  text: string;
  /** The page may change without a write: an operation is running, or a Secret is revealed, which a write hides again. */
  isTransient: boolean;
}

/** Returns a line for each fact that has changed. */
export function listChanges(before: UserState, after: UserState): string[] {
  return Object.entries(before.facts).flatMap(([name, { readings, quote, mayUnmount }]) => {
    const now = after.facts[name]?.readings ?? [];
    if (mayUnmount && now.length === 0) return [];
    const isRewritten = now.length > 0 && quote !== undefined && !after.text.includes(quote);
    if (isRewritten || readings.some((reading, i) => reading === now[i])) return [];
    return [`${name}: ${readings[0]?.slice(0, 120)} -> ${now[0]?.slice(0, 120) ?? 'gone'}`];
  });
}

/** Runs in the page, so it cannot use imports. */
export function readUserState(): UserState {
  const memory = window as { walkIds?: { known: WeakMap<Element, number>; next: number } };
  memory.walkIds ??= { known: new WeakMap(), next: 0 };
  const ids = memory.walkIds;
  const facts: UserState['facts'] = {};
  const add = (name: string, ...readings: string[]) => {
    facts[name] = { readings };
  };
  /** A replaced element gets another name. */
  const nameOf = (element: Element): string => {
    if (!ids.known.has(element)) ids.known.set(element, ids.next++);
    const owner = element.closest<HTMLElement>('[data-testid]')?.dataset.testid;
    return `${owner ?? element.className} ${element.localName}#${ids.known.get(element)}`;
  };
  const inPage = [...document.querySelectorAll('*')];
  const all = inPage.flatMap((one) => [one, ...(one.shadowRoot?.querySelectorAll('*') ?? [])]);
  // A toast closes by a timer.
  const elements = all.filter(
    (one) => one.checkVisibility() && !one.closest('[data-testid=toast]'),
  );

  const readEditor = (view: EditorView): void => {
    const { doc, selection } = view.state;
    const { from, to, head } = selection.main;
    const quoted = (name: string, quote: string, position: number | string) => {
      facts[name] = { readings: [`${JSON.stringify(quote)} at ${position}`], quote };
    };
    const { scrollTop, scrollLeft } = view.scrollDOM;
    const top = view.lineBlockAtHeight(scrollTop + 1);
    // A line such as "}," does not identify a place.
    const around = (at: number) => doc.sliceString(at, Math.min(doc.length, at + 40));
    if (scrollTop === 0) add('the top line', 'the first');
    else if (doc.lines === 1) add('the top line', `${Math.round(scrollTop)} px`);
    else quoted('the top line', around(top.from), `${Math.round(scrollTop - top.top)} px`);
    add('the left edge', `${scrollLeft} px`);
    if (from < to) quoted('the selection', doc.sliceString(from, to), '');
    if (head > 0) quoted('the caret', around(head), '');
    for (let line = 1; line <= doc.lines; line++) {
      const { from: start, to: end, text } = doc.line(line);
      const block = view.lineBlockAt(start);
      if (block.from === start && block.to > end)
        add(`the fold ${around(start) || text}`, 'closed');
    }
  };

  const readScroller = (scroller: Element): void => {
    const { scrollTop, scrollHeight, clientHeight } = scroller;
    const edge = scroller.getBoundingClientRect().top + clientHeight / 3;
    const rows = [...scroller.querySelectorAll('[role=row], [role=option], .diff > div')];
    const row = rows.find((one) => {
      const { top, bottom } = one.getBoundingClientRect();
      return top <= edge && edge < bottom;
    });
    const name = `the position of ${nameOf(scroller)}`;
    if (row === undefined) add(name, `${Math.round(scrollTop)} px`);
    // At its end, a list follows its stream.
    if (row === undefined || scrollTop + clientHeight >= scrollHeight - 2) return;
    const offset = Math.round(edge - row.getBoundingClientRect().top);
    // A line of a diff is known only by its text, because its number may change.
    const line = row.querySelector('.diff .text');
    if (line !== null) add(name, `${line.textContent} at ${offset} px`);
    else add(name, `${row.textContent} at ${offset} px`, `${nameOf(row)} at ${offset} px`);
  };

  const texts: string[] = [];
  for (const element of elements) {
    const view = (element as { cmTile?: { root?: { view?: EditorView } } }).cmTile?.root?.view;
    if (view?.contentDOM === element) {
      readEditor(view);
      texts.push(view.state.doc.toString());
    } else if (element.scrollTop > 0 && !element.matches('.cm-scroller')) readScroller(element);
    if (element.matches('input, textarea')) {
      const { value, checked, selectionStart, selectionEnd } = element as HTMLInputElement;
      const state = { value, checked, selectionStart, selectionEnd };
      const list = element.closest('[role=row]')?.closest('[role=grid]');
      const mayUnmount =
        !!list && element.getBoundingClientRect().top > list.getBoundingClientRect().bottom;
      facts[`the field ${nameOf(element)}`] = { readings: [JSON.stringify(state)], mayUnmount };
    }
    if (element.matches('dialog[open], :popover-open, details[open], .drawer, .cm-search')) {
      add(nameOf(element), 'open');
    }
    if (element.matches('[role=alert], [data-testid$=-failed]') && element.textContent !== '') {
      add(`the error ${nameOf(element)}`, 'shown');
    }
  }
  const { activeElement } = document;
  const focused = activeElement?.shadowRoot?.activeElement ?? activeElement;
  if (focused && elements.includes(focused)) add('the focus', nameOf(focused));
  const selected = String(getSelection());
  // The digits may belong to a clock or a revision.
  if (texts.length === 0 && /^\D+$/.test(selected)) add('the selected text', selected);

  const transient = '[aria-busy=true], [role=progressbar], [data-testid=value-reveal]:not([title])';
  return {
    facts,
    text: texts.join('\n'),
    isTransient: elements.some((one) => one.matches(transient)),
  };
}

/** Runs in the page. Returns a point on a word of the first such element in the lower part of the window, or on an empty element. */
export function locateVisible(selector: string): { x: number; y: number } | null {
  const root = document.querySelector('.code')?.shadowRoot ?? document;
  const isHit = (element: Element, x: number, y: number) =>
    y > innerHeight * 0.6 && element.contains(root.elementFromPoint(x, y));
  for (const element of root.querySelectorAll(selector)) {
    const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    const boxes = element.textContent === '' ? [element.getBoundingClientRect()] : [];
    while (walker.nextNode()) {
      for (const { index } of (walker.currentNode as Text).data.matchAll(/[a-z]{4}/g)) {
        const range = new Range();
        range.setStart(walker.currentNode, index + 1);
        range.setEnd(walker.currentNode, index + 3);
        boxes.push(range.getBoundingClientRect());
      }
    }
    for (const { left, top, width, height } of boxes) {
      const [x, y] = [left + width / 2, top + height / 2];
      if (isHit(element, x, y)) return { x, y };
    }
  }
  return null;
}

// Types into the open value, and checks that the draft has the text that is on the screen.
import type { EditorView } from '@codemirror/view';
import type { Driver } from './driver.ts';

export const OPEN_VALUE = '[data-testid=key-pane] .code[data-ready=true]';
/** Drafts are stored after 250 ms. The page runs its timers in order, so these waits suffice on a slow machine too. */
const WAIT_MS = 250;
const MAX_WAITS = 20;

interface Focused {
  text: string;
  /** The text with the selection replaced by the word. */
  expected: string;
  isRefused: boolean;
  /** A hint below the editor says that its draft is not stored. */
  hasHint: boolean;
}

/** Runs in the page. Returns null unless the open value's viewer or editor has the focus. */
function readFocused(word: string): Focused | null {
  const content = document.activeElement?.shadowRoot?.activeElement;
  if (!content?.matches('[data-testid=key-value], [data-testid=draft-input]')) return null;
  const view = (content as { cmTile?: { root?: { view?: EditorView } } }).cmTile?.root?.view;
  if (view === undefined) throw new Error('The editor has no view.');
  const { doc, selection } = view.state;
  return {
    text: doc.toString(),
    expected: doc.sliceString(0, selection.main.from) + word + doc.sliceString(selection.main.to),
    isRefused: document.querySelector('[data-testid=typing-refused]') !== null,
    hasHint: document.querySelector('[data-testid=draft-hint]') !== null,
  };
}

/** Runs in the page. Returns the texts of the drafts that are stored after a delay. */
async function readDrafts(delayMs: number): Promise<string[]> {
  await new Promise((resolve) => setTimeout(resolve, delayMs));
  const resultOf = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  const database = await resultOf(indexedDB.open('raftdeck-drafts'));
  const drafts = await resultOf(database.transaction('drafts').objectStore('drafts').getAll());
  database.close();
  return drafts.map(({ text }) => text);
}

/**
 * Types a new word at the selection of the focused value, if there is one. Its letters are also shortcuts. `isAlone`
 * means that no other client writes meanwhile, so that the result is known apart from its layout.
 */
export async function typeInValue(driver: Driver, isAlone: boolean): Promise<void> {
  const { page, steps } = driver;
  const word = `nes${steps.length}h`;
  const before = await page.evaluate(readFocused, word);
  if (before === null) return;
  await driver.step(`type ${word} into the value`, () => page.keyboard.type(word));
  const after = await page.evaluate(readFocused, word);
  if (after === null) throw new Error('Lost typing: the value no longer has the focus');
  if (after.isRefused && !after.text.includes(word)) return;
  const isAsTyped = after.text.replace(/\s/g, '') === before.expected.replace(/\s/g, '');
  if (!after.text.includes(word) || (isAlone && !isAsTyped)) {
    throw new Error(`Lost typing: ${word} has not replaced the selection`);
  }
  for (let waits = 0; !after.hasHint; waits++) {
    if ((await page.evaluate(readDrafts, WAIT_MS)).includes(after.text)) return;
    if (waits === MAX_WAITS) throw new Error('Lost typing: no draft has the text on the screen');
  }
}

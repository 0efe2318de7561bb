// These functions run in the page, so they cannot use imports or each other.

export interface Screen {
  isChinese: boolean;
  hasOverlay: boolean;
  /** The element that had the focus before the focus was lost, or null. */
  lostFocus: string | null;
  /** The elements that indicate loading. */
  loading: string[];
  /** The visible texts and labels, without code and stored data. */
  texts: string[];
}

export interface Control {
  /** Names the control independently of the language. The rows of a list share a name. */
  name: string;
  kind: 'field' | 'select' | 'link' | 'row' | 'menu' | 'button';
}

interface Memory {
  /** The last focused element, or null if the user has moved the focus out of the page. */
  focused: string | null;
  /** The elements of the last `listControls`. Weak references do not count as a leak. */
  controls: WeakRef<HTMLElement>[];
  /** Their IDs, because a toast gets a new element when a newer one stops covering it. */
  englishToasts: Set<string>;
}

declare const walkMemory: Memory;

/** Runs before the app's own scripts. */
export function installMemory(): void {
  const memory: Memory = { focused: null, controls: [], englishToasts: new Set() };
  Object.assign(window, { walkMemory: memory });
  const onFocus = ({ target }: Event): void => {
    if (!(target instanceof Element)) return;
    // A dialog that opens while nothing has the focus has nowhere to return it.
    if (memory.focused === null && target.closest('dialog, [popover]') !== null) return;
    memory.focused = (target.cloneNode() as Element).outerHTML;
  };
  const onMouse = ({ target }: Event): void => {
    const focusable = 'a[href], button, input, select, textarea, summary, dialog, [tabindex]';
    if (target instanceof Element && target.closest(focusable) === null) memory.focused = null;
  };
  const onKey = ({ key }: KeyboardEvent): void => {
    if (key === 'Tab') memory.focused = null;
  };
  addEventListener('focusin', onFocus, true);
  addEventListener('mousedown', onMouse, true);
  addEventListener('keydown', onKey, true);
}

/** Describes the page after its next frame. */
export async function readScreen(): Promise<Screen> {
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const isChinese = document.documentElement.lang.startsWith('zh');
  // A toast keeps the language in which it appeared.
  const toast = document.querySelector<HTMLElement>('[data-testid=toast]');
  const toastId = toast?.dataset.toastId ?? '';
  if (!isChinese && toast !== null) walkMemory.englishToasts.add(toastId);

  const texts = new Set<string>();
  const collectTexts = (element: Element): void => {
    const data = '.mono, code, pre, kbd, textarea, datalist, [translate=no]';
    if (element.matches(`${data}, [hidden], [aria-live].sr-only`)) return;
    if (isChinese && element === toast && walkMemory.englishToasts.has(toastId)) return;
    const own = [...element.childNodes].map((node) => (node instanceof Text ? node.data : ''));
    const labels = ['aria-label', 'title'].map((name) => element.getAttribute(name) ?? '');
    const found = [own.join(''), ...labels].map((text) => text.trim()).filter(Boolean);
    if (found.length > 0 && !getComputedStyle(element).fontFamily.includes('monospace')) {
      for (const text of found) texts.add(text);
    }
    for (const child of element.children) collectTexts(child);
  };
  collectTexts(document.body);

  const indicators =
    '.skeleton, .connecting, [aria-busy=true]:not(button), [data-testid=view-updating]';
  const loading = [...document.querySelectorAll(indicators)]
    .filter((element) => element.checkVisibility())
    .map((element) => (element.cloneNode() as Element).outerHTML);
  if (document.querySelector('main') === null) loading.push('the shell');
  return {
    isChinese,
    hasOverlay: document.querySelector('dialog[open], :popover-open') !== null,
    lostFocus: document.activeElement === document.body ? walkMemory.focused : null,
    loading,
    texts: [...texts],
  };
}

/** Lists the enabled controls of the topmost menu or dialog, or else those in `region`. It omits external links. */
export function listControls(region: string): Control[] {
  const findLast = (selector: string) => [...document.querySelectorAll(selector)].at(-1);
  const root = findLast(':popover-open') ?? findLast('dialog[open]') ?? findLast(region);
  const rows = '[role=row], [role=option], [role=treeitem]';
  const controls = `button, a[href^="#"], input, select, textarea, summary, [tabindex="0"], ${rows}`;
  const elements = [...(root?.querySelectorAll<HTMLElement>('*') ?? [])].filter(
    (element) =>
      // The code editor is in a shadow root.
      (element.matches(controls) || element.shadowRoot !== null) &&
      !element.matches(':disabled, [aria-disabled=true]') &&
      element.checkVisibility(),
  );
  walkMemory.controls = elements.map((element) => new WeakRef(element));

  const classify = (element: HTMLElement): Control['kind'] => {
    const field = 'textarea, input:not([type=checkbox], [type=radio], [type=file])';
    if (element.matches(field) || element.shadowRoot !== null) return 'field';
    if (element.matches('select')) return 'select';
    if (element.matches('a')) return 'link';
    if (element.matches('[aria-haspopup]')) return 'menu';
    return element.matches(rows) ? 'row' : 'button';
  };
  return elements.map((element) => {
    const kind = classify(element);
    const owner = element.closest<HTMLElement>('[data-testid]');
    const role = element.role ?? element.localName;
    const position =
      kind === 'row' ? '' : [...(element.parentNode?.children ?? [])].indexOf(element);
    const suffix = owner === element ? '' : ` ${role}${position}`;
    return { name: `${owner?.dataset.testid ?? 'page'}${suffix}`, kind };
  });
}

/** Scrolls to a control of the last `listControls`, and returns its centre. Returns null if it is gone or covered. */
export function locateControl(index: number): { x: number; y: number } | null {
  const element = walkMemory.controls[index]?.deref();
  if (element === undefined) return null;
  element.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  const { left, top, width, height } = element.getBoundingClientRect();
  const [x, y] = [left + width / 2, top + height / 2];
  const hit = document.elementFromPoint(x, y);
  if (hit === null || hit.closest('a[target]') !== null) return null;
  return (element.closest('label') ?? element).contains(hit) ? { x, y } : null;
}

export function focusControl(index: number): void {
  walkMemory.controls[index]?.deref()?.focus();
}

/** Returns the keys on the open shortcut sheet, by group. */
export function readShortcutSheet(): string[][] {
  return [...document.querySelectorAll('[data-testid=shortcut-sheet] section')].map((group) =>
    [...group.querySelectorAll('kbd')].map((key) => key.textContent ?? ''),
  );
}

/** Returns the page's appearance, and those of the words that are in its text or its fields. */
export function readShown(words: string[]): string {
  const fields = [...document.querySelectorAll<HTMLInputElement>('input, textarea')];
  const text = [document.body.textContent, ...fields.map(({ value }) => value)].join();
  const { lang, dataset } = document.documentElement;
  return [
    lang,
    dataset.theme,
    dataset.density,
    ...words.filter((word) => text.includes(word)),
  ].join(' ');
}

// These functions run in the page. They expect a value to contain `of-NAME`, where NAME is a part of its key's name only.

/** Records every frame in which the pane shows a value under the name of another key. */
export function watchValues(): void {
  const wrong = new Set<string>();
  Object.assign(globalThis, { wrongValues: wrong });
  const check = (): void => {
    const pane = document.querySelector('[data-testid=key-pane]');
    const tab = document.querySelector('[data-testid=key-tab] [aria-current=true]');
    const names = [pane?.querySelector('h2')?.textContent, tab?.getAttribute('title')];
    const text = `${pane?.textContent} ${pane?.querySelector('.code')?.shadowRoot?.textContent}`;
    for (const [mark, owner = ''] of text.matchAll(/of-([a-z]+\d?)/g)) {
      for (const name of names) if (!name?.includes(owner)) wrong.add(`${mark} under ${name}`);
    }
    requestAnimationFrame(check);
  };
  check();
}

/** Returns what `watchValues` has recorded. */
export function wrongValues(): string[] {
  return [...(globalThis as unknown as { wrongValues: Set<string> }).wrongValues];
}

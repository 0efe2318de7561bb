import { expect, onTestFinished, test } from 'vitest';
import { keepFocus } from './lost-focus.ts';

function focusButtonIn(html: string): HTMLElement {
  const main = document.body.appendChild(document.createElement('main'));
  main.innerHTML = html;
  // happy-dom has no layout.
  main.checkVisibility = () => true;
  onTestFinished(keepFocus(main));
  onTestFinished(() => main.remove());
  main.querySelector('button')?.focus();
  return main;
}

test('focuses the enclosing region when a resize hides the focused control', () => {
  const main = focusButtonIn('<button></button>');
  const button = main.firstElementChild as HTMLElement;
  for (const isVisible of [true, false]) {
    button.checkVisibility = () => isVisible;
    window.dispatchEvent(new Event('resize'));
    expect(document.activeElement).toBe(isVisible ? button : main);
  }
});

test('focuses the enclosing region when an open menu is removed', async () => {
  const main = focusButtonIn('<section><div popover="auto"><button></button></div></section>');
  main.replaceChildren();
  await expect.poll(() => document.activeElement).toBe(main);
});

test('keeps the focus in an open popover when its control removes itself', async () => {
  const main = focusButtonIn('<div popover="auto"><button></button></div>');
  const popover = main.firstElementChild as HTMLElement;
  popover.checkVisibility = () => true;
  popover.replaceChildren();
  await expect.poll(() => document.activeElement).toBe(popover);
});

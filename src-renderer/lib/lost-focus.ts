/** The regions that are large enough to show a focus outline. */
const PARTS =
  'main, section, form, aside, header, footer, nav, [role="group"], [role="tabpanel"], [tabindex="0"]';

/** The region that holds the focus after the focused control was removed. */
let standIn: HTMLElement | null = null;

/** Returns true if the focus is not on an element that the user chose. */
export function isFocusLost(): boolean {
  const at = document.activeElement;
  return at === null || at === document.body || at === standIn;
}

/**
 * Focuses a region, and makes it focusable only until it loses the focus so that clicks do not select it. `byKeys`
 * forces the outline, because browsers do not count a chord such as Ctrl+2 as keyboard navigation.
 */
export function focusPart(part: HTMLElement, byKeys = false): void {
  const isOurs = !part.hasAttribute('tabindex');
  if (isOurs) part.tabIndex = -1;
  part.dataset.entered = byKeys ? 'keys' : '';
  const leave = () => {
    // A dialog returns the focus to the region when it closes.
    if (document.querySelector('dialog[open]') !== null) return;
    part.removeEventListener('blur', leave);
    delete part.dataset.entered;
    if (isOurs) part.removeAttribute('tabindex');
  };
  part.addEventListener('blur', leave);
  part.focus({ preventScroll: true });
}

/** Returns the ancestor of a lost control that takes the focus, if any. */
function findStandIn(around: readonly HTMLElement[]): HTMLElement | undefined {
  const overlay = around.find((one) =>
    one.matches(one.isConnected ? 'dialog, [popover]' : 'dialog'),
  );
  if (overlay === undefined) {
    return around.find((one) => one.matches(PARTS) && one.isConnected && one.checkVisibility());
  }
  // A dialog restores the focus itself, and so does a popover when it closes.
  return overlay.matches('[popover]') && overlay.checkVisibility() ? overlay : undefined;
}

/**
 * An attachment that moves the focus to the enclosing region when the focused control is removed or hidden, so that Tab
 * continues from there. It never focuses another control, because a second Enter would activate that control.
 */
export function keepFocus(page: HTMLElement): () => void {
  /** The last focused element and its ancestors. */
  let path: HTMLElement[] = [];

  function onfocusin({ target }: FocusEvent): void {
    if (target !== standIn) standIn = null;
    path = [];
    let at = target instanceof HTMLElement ? target : null;
    for (; at !== null && page.contains(at); at = at.parentElement) path.push(at);
  }

  function recoverFocus(isShown: (element: HTMLElement) => boolean): void {
    const [lost, ...around] = path;
    if (lost === undefined || (lost.isConnected && isShown(lost))) return;
    const at = document.activeElement;
    if (at !== document.body && at !== lost) return;
    const part = findStandIn(around);
    if (part === undefined) return;
    standIn = part;
    focusPart(part);
  }

  // `checkVisibility` computes styles, which is too slow for every mutation.
  const observer = new MutationObserver(() => recoverFocus((one) => !one.closest('[hidden]')));
  const onresize = () => recoverFocus((one) => one.checkVisibility());

  window.addEventListener('resize', onresize);
  page.addEventListener('focusin', onfocusin);
  const attributeFilter = ['hidden'];
  observer.observe(page, { childList: true, subtree: true, attributeFilter });
  return () => {
    observer.disconnect();
    window.removeEventListener('resize', onresize);
    page.removeEventListener('focusin', onfocusin);
  };
}

const USER_INPUT = ['wheel', 'pointerdown', 'keydown'] as const;

/** A vertical scroll position that outlives its element. */
export class ScrollPosition {
  topPx = 0;

  /** Restores and records an element's position. Content may load late, so it retries until the user acts. */
  readonly attach = (element: HTMLElement): (() => void) => {
    let isRestoring = true;
    const restore = () => {
      element.scrollTop = this.topPx;
      if (Math.abs(element.scrollTop - this.topPx) < 1) stopRestoring();
    };
    const content = new MutationObserver(restore);
    const size = new ResizeObserver(restore);
    const stopRestoring = () => {
      isRestoring = false;
      content.disconnect();
      size.disconnect();
      for (const type of USER_INPUT) removeEventListener(type, stopRestoring, true);
    };
    const record = () => {
      if (!isRestoring && element.isConnected) this.topPx = element.scrollTop;
    };

    content.observe(element, { subtree: true, childList: true, attributes: true });
    size.observe(element);
    for (const type of USER_INPUT) addEventListener(type, stopRestoring, true);
    if (this.topPx === 0) stopRestoring();
    element.addEventListener('scroll', record);
    return () => {
      stopRestoring();
      element.removeEventListener('scroll', record);
    };
  };
}

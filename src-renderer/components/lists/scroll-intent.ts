/** A scroll this soon after a wheel, key or touch event is the user's. */
const INTENT_MS = 1_000;

/** Distinguishes scrolling by the user from scrolling caused by a layout change, such as a notice appearing. */
export function scrollIntent(): {
  isFresh(): boolean;
  forget(): void;
  attach(node: HTMLElement): () => void;
} {
  let atMs = Number.NEGATIVE_INFINITY;
  let isPressed = false;
  const note = () => {
    atMs = performance.now();
  };
  return {
    forget: () => {
      atMs = Number.NEGATIVE_INFINITY;
    },
    isFresh: () => isPressed || performance.now() - atMs < INTENT_MS,
    attach(node) {
      const cleanup = new AbortController();
      const options = { passive: true, capture: true, signal: cleanup.signal };
      for (const kind of ['wheel', 'keydown', 'touchmove'] as const) {
        node.addEventListener(kind, note, options);
      }
      node.addEventListener(
        'pointerdown',
        () => {
          isPressed = true;
        },
        options,
      );
      window.addEventListener(
        'pointerup',
        () => {
          if (isPressed) note();
          isPressed = false;
        },
        options,
      );
      return () => cleanup.abort();
    },
  };
}

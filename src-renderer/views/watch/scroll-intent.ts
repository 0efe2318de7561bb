/** A scroll this soon after a wheel, key or touch event is the user's. */
const INTENT_MS = 1_000;
const SCROLLS = /^(?:Arrow(?:Up|Down)|Page(?:Up|Down)|Home|End)$/;

/**
 * Tells a scroll that someone means from one that a notice makes, which comes or goes and moves the
 * list as well.
 */
export function scrollIntent(): { isFresh(): boolean; attach(node: HTMLElement): () => void } {
  let atMs = Number.NEGATIVE_INFINITY;
  let isPressed = false;
  const note = () => {
    atMs = performance.now();
  };
  // Space and Esc let the list go on: how it moves then is nobody's wish to read.
  const noteKey = ({ key }: KeyboardEvent) => {
    atMs = SCROLLS.test(key) ? performance.now() : Number.NEGATIVE_INFINITY;
  };
  return {
    isFresh: () => isPressed || performance.now() - atMs < INTENT_MS,
    attach(node) {
      const cleanup = new AbortController();
      const options = { passive: true, capture: true, signal: cleanup.signal };
      for (const kind of ['wheel', 'touchmove'] as const) {
        node.addEventListener(kind, note, options);
      }
      node.addEventListener('keydown', noteKey, options);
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

/** Runs a function once before the next frame, and returns a function that cancels it. */
export type Schedule = (run: () => void) => () => void;

/** More frequent redraws would be unreadable and would occupy the whole main thread. */
const MIN_REDRAW_MS = 100;

/**
 * Returns a scheduler that is throttled to ten frames per second, so a single event appears immediately and a burst
 * appears in batches. Callbacks of the same scheduler run in the same frame.
 */
export function frameSchedule(): Schedule {
  let lastMs = Number.NEGATIVE_INFINITY;
  return (run) => {
    let frame = 0;
    const onFrame = () => {
      lastMs = performance.now();
      run();
    };
    const waitMs = Math.max(0, lastMs + MIN_REDRAW_MS - performance.now());
    const timer = setTimeout(() => {
      frame = requestAnimationFrame(onFrame);
    }, waitMs);
    return () => {
      clearTimeout(timer);
      cancelAnimationFrame(frame);
    };
  };
}

/** Runs a function once after the next frame, and returns a function that cancels it. */
export type Schedule = (run: () => void) => () => void;

/** More frequent redraws would be unreadable and would occupy the whole main thread. */
const MIN_REDRAW_MS = 100;

/**
 * Returns a scheduler that is throttled to ten frames per second, so a single event appears immediately and a burst
 * appears in batches. A callback gets a task of its own, because updating the rows and painting them in one task
 * would block input for too long. It still waits for a frame, so that a hidden window draws nothing.
 */
export function frameSchedule(): Schedule {
  let lastMs = Number.NEGATIVE_INFINITY;
  return (run) => {
    let frame = 0;
    const draw = () => {
      lastMs = performance.now();
      run();
    };
    const waitMs = Math.max(0, lastMs + MIN_REDRAW_MS - performance.now());
    let timer = setTimeout(() => {
      frame = requestAnimationFrame(() => {
        timer = setTimeout(draw);
      });
    }, waitMs);
    return () => {
      clearTimeout(timer);
      cancelAnimationFrame(frame);
    };
  };
}

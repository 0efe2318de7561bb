/** Times an action inside the page, so that the benchmark's own process is idle meanwhile. */

/** A part of the right result: at least `count` visible elements whose text matches `pattern`. */
export interface Expectation {
  selector: string;
  pattern: string;
  count?: number;
  /** The selector applies inside the shadow roots below this element, where the editors are. */
  shadowsOf?: string;
  hasFocus?: boolean;
}

export interface Timing {
  /** From the input event to the frame. It is NaN if the result was there without any input. */
  elapsedMs: number;
  /** The wall clock at that frame. */
  shownAtMs: number;
}

// The main build has no DOM types, so these declare the parts that the probe uses.
interface PageNode {
  textContent: string | null;
  shadowRoot: PageNode | null;
  querySelectorAll(selector: string): Iterable<PageNode>;
  checkVisibility(options: { visibilityProperty: boolean }): boolean;
  matches(selector: string): boolean;
}
declare const document: PageNode & { documentElement: PageNode };
declare const ResizeObserver: new (
  callback: () => void,
) => { observe(node: PageNode): void; disconnect(): void };
declare const scheduler: { postTask(task: () => void, options: { priority: string }): void };
declare function requestAnimationFrame(callback: () => void): void;
declare function addEventListener(
  type: string,
  listener: (event: { timeStamp: number }) => void,
  options: { capture: boolean; signal: AbortSignal },
): void;
declare function reportTiming(timing: Timing): void;

/** Calls `reportTiming` after the first frame that meets all expectations. It runs in the page, so it uses no import. */
export function awaitFrame(expectations: readonly Expectation[]): void {
  const listening = new AbortController();
  let inputAtMs = Number.NaN;
  const onInput = (event: { timeStamp: number }): void => {
    inputAtMs = event.timeStamp;
    listening.abort();
  };
  for (const type of ['pointerdown', 'keydown']) {
    addEventListener(type, onInput, { capture: true, signal: listening.signal });
  }

  const isMet = ({ selector, pattern, count = 1, shadowsOf, hasFocus }: Expectation): boolean => {
    const hosts = shadowsOf === undefined ? null : document.querySelectorAll(`${shadowsOf} div`);
    const roots = hosts === null ? [document] : [...hosts].flatMap((host) => host.shadowRoot ?? []);
    const text = new RegExp(pattern, 's');
    const matches = roots
      .flatMap((root) => [...root.querySelectorAll(selector)])
      .filter((node) => text.test(node.textContent ?? '') && (!hasFocus || node.matches(':focus')))
      .filter((node) => node.checkVisibility({ visibilityProperty: true }));
    return matches.length >= count;
  };

  const report = (): void => {
    listening.abort();
    reportTiming({ elapsedMs: performance.now() - inputAtMs, shownAtMs: Date.now() });
  };

  // A new ResizeObserver is called between this frame's layout and its paint, and the posted task follows the paint.
  const checkFrame = (): void => {
    const observer = new ResizeObserver(() => {
      observer.disconnect();
      if (expectations.every(isMet)) scheduler.postTask(report, { priority: 'user-blocking' });
      else requestAnimationFrame(checkFrame);
    });
    observer.observe(document.documentElement);
  };
  requestAnimationFrame(checkFrame);
}

/** Overlaps the steps of an async generator with its consumer, without changing their order. */

/** Prefetches the next item while the consumer processes the current one. */
export function readAhead<T>(source: AsyncGenerator<T>): AsyncGenerator<T, undefined> {
  return mapAhead(
    source,
    () => 1,
    (item) => item,
  );
}

/**
 * Yields the result of `work` for each item, in order. Up to `ahead()` further items are read and worked on meanwhile.
 * An error is thrown after the results that precede it.
 */
export async function* mapAhead<T, R>(
  source: AsyncGenerator<T>,
  ahead: () => number,
  work: (item: T) => R | Promise<R>,
): AsyncGenerator<R, undefined> {
  const started: Promise<{ result: R } | null>[] = [];
  const start = (): Promise<{ result: R } | null> => {
    const step = source.next().then(async ({ done, value }) => {
      return done === true ? null : { result: await work(value) };
    });
    // Prevents an unhandled rejection. The error is thrown when the step is awaited.
    step.catch(() => {});
    return step;
  };
  const fill = (): void => {
    while (started.length < ahead()) started.push(start());
  };
  try {
    for (;;) {
      const step = started.shift() ?? start();
      fill();
      const next = await step;
      if (next === null) return;
      // The first response may have changed the limit.
      fill();
      yield next.result;
    }
  } finally {
    // Does not wait for the started steps, which are no longer needed.
    source.return(undefined).catch(() => {});
  }
}

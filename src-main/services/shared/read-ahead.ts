/** Prefetches the next item while the consumer processes the current one. */
export async function* readAhead<T>(source: AsyncGenerator<T>): AsyncGenerator<T, undefined> {
  let next = source.next();
  try {
    for (;;) {
      const { done, value } = await next;
      if (done === true) return;
      next = source.next();
      // Prevents an unhandled rejection. The error is thrown when the item is awaited.
      next.catch(() => {});
      yield value;
    }
  } finally {
    // Does not wait for the prefetched item, which is no longer needed.
    source.return(undefined).catch(() => {});
  }
}

/** Returns a flag that resets in the next microtask, to detect two list callbacks caused by the same event. */
export function sameEventFlag(): { note(): void; isNow(): boolean } {
  let isNow = false;
  return {
    note: () => {
      isNow = true;
      queueMicrotask(() => {
        isNow = false;
      });
    },
    isNow: () => isNow,
  };
}

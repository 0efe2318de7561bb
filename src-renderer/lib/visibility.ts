/** Resolves when the window is visible. Polling loops that only feed the display wait for it. */
export async function whenVisible(): Promise<void> {
  while (globalThis.document?.hidden) {
    await new Promise((resolve) => {
      document.addEventListener('visibilitychange', resolve, { once: true });
    });
  }
}

/** How long a control shows "Copied". */
export const COPIED_MS = 1_000;

/** Copies text to the clipboard. Returns false if the browser denies access. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}

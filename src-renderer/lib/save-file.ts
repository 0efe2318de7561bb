/** Saves a file as a download of the browser. */
export function saveBlob(name: string, blob: Blob): void {
  const url = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  // The browser reads the file later.
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

/** Returns a timestamped file name that has only letters, digits, dots and dashes. */
export function fileName(words: readonly string[], extension: string, nowMs: number): string {
  const clean = words
    .map((word) => word.replace(/[^A-Za-z0-9.-]+/g, '-').replace(/^-+|-+$/g, ''))
    .filter((word) => word !== '');
  const time = new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-');
  return `${[...clean, time].join('-')}.${extension}`;
}

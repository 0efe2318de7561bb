/** An attachment that scrolls a result into view, in case it appeared below the edge of a small window. */
export function reveal(result: HTMLElement): void {
  result.scrollIntoView({ block: 'nearest' });
}

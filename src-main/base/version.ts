/** Returns true if `version` is a later release than `than`. Both have the form 1.2.3. */
export function isNewer(version: string, than: string): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) > 0;
}

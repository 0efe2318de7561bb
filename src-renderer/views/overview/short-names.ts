/**
 * Shortens the names of members to at most `maxChars`, by name. It keeps the part where they start to differ, because
 * host names often share both their start and their domain.
 */
export function shortNames(names: readonly string[], maxChars: number): Map<string, string> {
  const all = names.map((name) => [...name]);
  const differsAt = (all[0] ?? []).findIndex((char, i) => all.some((other) => other[i] !== char));
  const shorten = (chars: string[]): string => {
    if (chars.length <= maxChars) return chars.join('');
    const contextChars = Math.floor(maxChars / 4);
    const from = differsAt < maxChars / 2 ? 0 : differsAt - contextChars - 1;
    const start = Math.min(from, chars.length - maxChars);
    const part = chars.slice(start, start + maxChars);
    if (start > 0) part[0] = '…';
    if (start + maxChars < chars.length) part[maxChars - 1] = '…';
    return part.join('');
  };
  return new Map(names.map((name) => [name, shorten([...name])]));
}

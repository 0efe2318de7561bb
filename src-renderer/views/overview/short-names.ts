/**
 * Shortens the names of members to at most `maxChars`, by name. Host names often share both their start and their
 * domain, so it first drops a shared domain, and then keeps the part where they start to differ.
 */
export function shortNames(names: readonly string[], maxChars: number): Map<string, string> {
  const domain = /\.[a-z].*/i.exec(names[0] ?? '')?.[0] ?? '';
  const isShared = names.every((name) => name.endsWith(domain) && name !== domain);
  const dropsDomain = isShared && names.some((name) => name.length > maxChars);
  const charsOf = (name: string): string[] => [
    ...(dropsDomain ? name.slice(0, name.length - domain.length) : name),
  ];
  const all = names.map(charsOf);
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
  return new Map(names.map((name) => [name, shorten(charsOf(name))]));
}

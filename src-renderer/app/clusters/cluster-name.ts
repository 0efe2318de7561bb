/** Names that have this many leading characters in common look alike once the sidebar has cut them. */
const ALIKE_CHARS = 8;
/** The sidebar shows about 14 characters of an end, which cannot hold two differences that are further apart. */
const MAX_DISTANCE_CHARS = 8;
/** The part of the distinguishing word that similar names share, up to five characters. */
const SHARED_WORD = /[^-_.]{0,5}$/;
/** The end of a name that resembles no other: its last word, or its last six characters. */
const USUAL_END = /(?<=.[-_.])[a-z\d]{7,10}$|(?<=.\S)[\w.-]{6}$/i;

/**
 * Splits a cluster's name into a start, which is cut if space is short, and an end, which stays visible. The end begins
 * with the first word that distinguishes the name from the similar ones among `names`, and still shows how it differs
 * from the most similar one.
 */
export function splitName(name: string, names: readonly string[]): [start: string, end: string] {
  const lengths = names
    .filter((other) => other !== name)
    .map((other) => sharedLength(name, other))
    .filter((length) => length >= ALIKE_CHARS);
  const visible = lengths.filter((length) => Math.max(...lengths) - length <= MAX_DISTANCE_CHARS);
  const shared = visible.length === 0 ? '' : name.slice(0, Math.min(...visible));
  const wordAt = SHARED_WORD.exec(shared)?.index ?? 0;
  // The end is drawn as plain text, so it must have no invisible characters.
  const isUsable = wordAt > 0 && /^[\w.-]+$/.test(name.slice(wordAt));
  const at = isUsable ? wordAt : (USUAL_END.exec(name)?.index ?? name.length);
  return [name.slice(0, at), name.slice(at)];
}

function sharedLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

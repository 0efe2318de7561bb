/**
 * Describes the inputs that a caller may pass, in a readable form that can be compared between releases:
 *
 *     "string 1..64"  "integer 0..5000"  "bytes ..65536"  "string /^[0-9a-f]+$/"  "=put"  (that literal)
 *     { "key": "bytes ..65536", "limit?": "integer 1..5000" }     no other fields are accepted
 *     { "each 1..10": "string" }                                  a list
 *     ["=put", "=delete"]                                   one of these
 */
export type Accepted = string | Accepted[] | { [name: string]: Accepted };

const LIST = /^each( |$)/;
const LEAF = /^(\w+)(?: (-?[\d.]*)\.\.(-?[\d.]*))?(?: (\/.*\/))?$/s;

/** Describes an input that `then` accepted and `now` rejects. Returns null if there is none. */
export function narrowed(then: Accepted, now: Accepted, at = ''): string | null {
  if (Array.isArray(then)) {
    return firstOf(then.map((one) => narrowed(one, now, at)));
  }
  if (Array.isArray(now)) {
    const refusals = now.map((one) => narrowed(then, one, at));
    if (refusals.includes(null)) return null;
    return refusals.length === 1 ? (refusals[0] as string) : `${at}: ${format(then)} is refused`;
  }
  if (typeof then === 'string' || typeof now === 'string') {
    const isWithin = typeof then === 'string' && typeof now === 'string' && isPart(then, now);
    return isWithin ? null : `${at}: was ${format(then)}, is ${format(now)}`;
  }
  return narrowedFields(then, now, at);
}

type Fields = Record<string, Accepted>;

function narrowedFields(then: Fields, now: Fields, at: string): string | null {
  const [list] = Object.keys(then).filter((name) => LIST.test(name));
  const [listNow] = Object.keys(now).filter((name) => LIST.test(name));
  if (list !== undefined && listNow !== undefined) {
    if (!isPart(list, listNow)) return `${at}: was ${list}, is ${listNow}`;
    return narrowed(then[list] as Accepted, now[listNow] as Accepted, `${at}[]`);
  }
  const plain = (name: string) => name.replace(/\?$/, '');
  const byName = new Map(Object.keys(now).map((name) => [plain(name), name]));
  const lost = Object.entries(then).map(([name, value]) => {
    const fieldPath = `${at}.${plain(name)}`;
    const nameNow = byName.get(plain(name));
    if (nameNow === undefined) return `${fieldPath}: is no longer accepted`;
    if (name.endsWith('?') && !nameNow.endsWith('?')) return `${fieldPath}: must be given now`;
    return narrowed(value, now[nameNow] as Accepted, fieldPath);
  });
  const before = new Set(Object.keys(then).map(plain));
  const added = Object.keys(now)
    .filter((name) => !name.endsWith('?') && !before.has(name))
    .map((name) => `${at}.${name}: must be given now`);
  return firstOf([...lost, ...added]);
}

/** Returns true if the leaf `now` accepts every value that the leaf `then` accepts. */
function isPart(then: string, now: string): boolean {
  if (then === now || now === 'any') return true;
  const [, kind, from, to, pattern] = LEAF.exec(then) ?? [];
  const [, kindNow, fromNow, toNow, patternNow] = LEAF.exec(now) ?? [];
  if (kind === undefined || kindNow === undefined) return now === 'string';
  const isWider = kindNow === kind || (kind === 'integer' && kindNow === 'number');
  return (
    isWider &&
    Number(fromNow || -Infinity) <= Number(from || -Infinity) &&
    Number(toNow || Infinity) >= Number(to || Infinity) &&
    (patternNow === undefined || inOrder(patternNow) === inOrder(widened(pattern ?? '')))
  );
}

/** Since 4.7, zod accepts the highest UUID in upper case too. */
function widened(pattern: string): string {
  return pattern.replace(
    '|ffffffff-ffff-ffff-ffff-ffffffffffff)',
    '|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})',
  );
}

/** Sorts character classes, so that [hms] equals [smh]. Any other change to a pattern counts as narrowing. */
function inOrder(pattern: string): string {
  return pattern.replace(/\[([a-z]+)\]/g, (_, letters) => `[${[...letters].sort().join('')}]`);
}

function firstOf(problems: (string | null)[]): string | null {
  return problems.find((problem) => problem !== null) ?? null;
}

function format(value: Accepted): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

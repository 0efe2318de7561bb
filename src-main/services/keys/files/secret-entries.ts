/**
 * Marks the entries that their path in a file shows to be credentials, by the rules for the fields of a value. Their
 * keys alone do not show that, as with `basicAuth/alice`, or with `env/0/value` beside the name `DB_PASSWORD`.
 */
import { isHintedByPath, showsCredential } from '#common/values/credentials.ts';
import { findItemName } from '#common/values/sensitive-paths.ts';
import { createNode, type ValueNode } from '#common/values/tree/tree.ts';
import type { FileEntry, Parsed } from './entry.ts';

/** The start that the members of one item share, as in `env/0/name`, `env[0].name` and `ENV_0_NAME`. */
const CONTAINER = /^.*(?:[/.]|\d_)/s;
/** The members of a larger container are judged in parts, so that memory does not grow with the file. */
const MAX_MEMBERS = 100;
/** A longer value is neither a name nor plain. */
const JUDGED_BYTES = 256;

/** With `marksAll`, as for a Kubernetes Secret, every entry is marked. */
export function* markSecrets(parsed: Iterable<Parsed>, marksAll = false): Generator<Parsed> {
  const held: Parsed[] = [];
  let container: string | undefined;
  try {
    for (const one of parsed) {
      const next = 'key' in one ? CONTAINER.exec(one.key.toString())?.[0] : container;
      if (next !== container || held.length === MAX_MEMBERS) yield* markMembers(held.splice(0));
      container = next;
      held.push(marksAll && 'key' in one ? { ...one, isSecret: true } : one);
    }
  } catch (error) {
    // The entries before a syntax error can still be imported.
    yield* markMembers(held);
    throw error;
  }
  yield* markMembers(held);
}

function markMembers(parsed: Parsed[]): Parsed[] {
  const entries = parsed.filter((one) => 'key' in one);
  const paths = entries.map(pathOf);
  const children = entries.map(({ line, value }, i) => ({
    ...createNode('text', line, value.toString('utf8', 0, JUDGED_BYTES)),
    name: paths[i] as string,
  }));
  const container: ValueNode = {
    ...createNode(paths[0]?.endsWith(']') ? 'list' : 'map', 1),
    children,
  };
  for (const [i, member] of children.entries()) {
    if (
      isHintedByPath(member.name, member.value) ||
      findItemName(member, container, showsCredential) !== null
    )
      (entries[i] as FileEntry).isSecret = true;
  }
  return parsed;
}

/** Returns a key as the path of a field, such as `env[0].value`. */
function pathOf({ key }: FileEntry): string {
  return key
    .toString()
    .replace(/\/(\d+)(?=\/|$)/g, '[$1]')
    .replaceAll('/', '.');
}

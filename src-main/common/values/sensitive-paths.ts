/** Recognises the paths that lead to credentials, such as `db.password`, or the `value` of an item named `DB_PASSWORD`. */
import { isTrivial, looksRandom } from './credentials.ts';
import { type Field, hasName, isScalar, lineageOf, pathOf, type ValueNode } from './tree/tree.ts';

/** Guesses whether a text shows a credential. */
export type IsSecret = (text: string) => boolean;

/** The member that names an item, and the one that has its content, in snake case. */
const ITEM_NAME = /(?:^|_)(?:name|key|id)$/;
const ITEM_VALUE = /(?:^|_)(?:values?|val|data|content|default)$/;
const VARIABLE_NAME = /^[A-Z\d_]+$/;
/** The start that the properties of one item share, as in `env[0].name` and `env[0].value`. */
const ITEM_PREFIX = /^.*(?:\.|\d_)/;
/** The rest of a name such as `TOKENS_CI`, which is a path too. */
const AFTER_GROUP = /(?<=tokens|secrets|credentials|keys)[_-].*/i;
/** Any other name may contain the credential itself, like `token_8f3a91` or `password=hunter2`. */
const PLAIN_NAME = /^-{0,2}(?:[\p{L}_./@-]*\d){0,3}[\p{L}_./@-]*$/u;
/** The parts of a name that are checked separately. More would only cost time. */
const MAX_NAME_PARTS = 16;

/** The results of `listItemNames`, because a properties file has thousands of members. */
const itemNames = new WeakMap<ValueNode, Map<ValueNode, string>>();

/**
 * Returns a field's path up to its first sensitive name, or null if it has none. The names below `tokens` may be secrets
 * themselves. With `splitsNames`, a name such as `tokens.ci` is a path too.
 */
export function findSensitivePath(
  field: Field,
  isSecret: IsSecret,
  splitsNames: boolean,
): string[] | null {
  for (const step of lineageOf(field)) {
    const container = step.parent as Field;
    const name =
      findOwnName(step, field.node, isSecret, splitsNames) ??
      findItemName(step.node, container.node, isSecret);
    if (name === null) continue;
    const shown = name.replace(AFTER_GROUP, '');
    const isSafe = PLAIN_NAME.test(shown.replace(/\[\d+\]/g, '')) && !isSecret(shown);
    return [...pathOf(container), ...(isSafe ? [shown] : [])];
  }
  return null;
}

function findOwnName(
  { node, step, parent }: Field,
  leaf: ValueNode,
  isSecret: IsSecret,
  splitsNames: boolean,
): string | null {
  if (typeof step !== 'string') return null;
  const isSensitive = (name: string, value = '') =>
    isSecret(`${name.replace(/\[\d+\]/g, '')}:${value}`);
  const parts = splitsNames ? step.split('.', MAX_NAME_PARTS) : [];
  for (let count = 1; count < parts.length; count++) {
    const group = parts.slice(0, count).join('.');
    // Ordinary settings are grouped in this way too, as in `auth.type=ldap` and `jwt.token.header=Authorization`.
    const isOrdinary =
      /auth$/i.test(group) || (isScalar(leaf) && !looksRandom(leaf.value) && !/s$/i.test(group));
    if (!isOrdinary && isSensitive(group)) return group;
  }
  // Two names can make one, as in `api: {key: …}`.
  const name = splitsNames && /^key$/i.test(step) ? `${parent?.step}.${step}` : step;
  return isSensitive(name, trivialValueOf(node)) ? step : null;
}

/** Returns the value if it can clear a sensitive name, as in `max_tokens: 4096`, and otherwise an empty text. */
export function trivialValueOf(node: ValueNode): string {
  if (!isScalar(node)) return node.children.length === 0 ? ' {}' : '';
  const value = unquote(node.value);
  return isTrivial(value) ? ` ${value}` : '';
}

/**
 * Returns the sensitive name that another member gives to this one, as in `{name: DB_PASSWORD, value: …}` or
 * `[--password, …]`. A service that is called `token-service` keeps its `image` and `replicas` readable.
 */
export function findItemName(
  member: ValueNode,
  container: ValueNode,
  isSecret: IsSecret,
): string | null {
  const names = itemNames.getOrInsertComputed(container, () => listItemNames(container, isSecret));
  return names.get(member) ?? null;
}

function listItemNames({ kind, children }: ValueNode, isSecret: IsSecret): Map<ValueNode, string> {
  const isSensitive = (name: string) => /^[\p{L}\w./-]+$/u.test(name) && isSecret(`${name}:`);
  const prefixOf = ({ name }: ValueNode) => ITEM_PREFIX.exec(name)?.[0];
  const names = new Map<ValueNode, string>();
  if (kind === 'list') {
    for (const [at, item] of children.entries()) {
      const flag = children[at - 1]?.value ?? '';
      if (flag.startsWith('-') && !item.value.startsWith('--') && isSensitive(flag))
        names.set(item, flag);
    }
    return names;
  }
  const labels = children.filter(
    (one) => hasName(one, ITEM_NAME) && isSensitive(unquote(one.value)),
  );
  if (labels.length === 0) return names;
  const labelsByPrefix = new Map(labels.map((label) => [prefixOf(label), label]));
  for (const member of children) {
    const label = labelsByPrefix.get(prefixOf(member));
    if (label === undefined || label === member) continue;
    const name = unquote(label.value);
    if (!isSecret(`${name}:${trivialValueOf(member)}`)) continue;
    const isVariable = VARIABLE_NAME.test(name) && /^(?:name|key)$/.test(label.name);
    if (isVariable || hasName(member, ITEM_VALUE)) names.set(member, name);
  }
  return names;
}

export function unquote(value: string): string {
  const isQuoted = value.length > 1 && (value[0] === '"' || value[0] === "'");
  return isQuoted && value.at(-1) === value[0] ? value.slice(1, -1) : value;
}

/**
 * Decides what a summary masks. Only the changed field or line is judged, so `LOG_LEVEL` is shown beside
 * `DB_PASSWORD=hunter2`:
 *
 * 1. A sensitive path or value is masked.
 * 2. So is a scalar or a line whose own path or text mentions a credential.
 * 3. In what remains, `hidden-words.ts` hides the copies of credentials, and in text the words that look generated.
 *
 * The results are the names that a masked row may show, which can be none, or null if the change is not masked.
 */
import { isHintedByPath, isPlainValue, isSettingName, mentionsCredential } from './credentials.ts';
import { shortenObjectPath } from './field-names.ts';
import { MIN_COPY_CHARS } from './hidden-words.ts';
import { CHECKED_CHARS } from './preview.ts';
import { findItemName, findSensitivePath, type IsSecret, unquote } from './sensitive-paths.ts';
import type { Difference } from './tree/differences.ts';
import type { ValueTree } from './tree/read.ts';
import { pathOfLine } from './tree/read-lines.ts';
import {
  childFields,
  type Field,
  headingsOf,
  isScalar,
  leavesOf,
  lineageOf,
  pathOf,
  printNode,
  rootField,
} from './tree/tree.ts';

/** A name whose members are all credentials. Those of `client_credentials` may be settings. */
const GROUP = /^(?:credentials|secrets|tokens|passwords)(?:\[\d+\])?$/i;
/** The line of an item whose name is in the line before or after it. */
const VALUE_LINE = /value["']? *[:=>]/i;
const NAME_LINE = /(?:name|key)["']? *[:=>] *["']?([\w.-]+)/i;

export interface Comparison {
  kind: 'plain' | 'object' | 'wire';
  isSecret: IsSecret;
  /** The decoder has replaced the secret data with placeholders, which are safe to show. */
  isRedacted: boolean;
  trees: readonly [before: ValueTree, after: ValueTree];
  texts: readonly [before: string, after: string];
  /** The field that contains the compared texts, such as a file in a ConfigMap. */
  outer?: { path: readonly string[]; comparison: Comparison };
}

/** Judges a change by its path alone. */
export function findSensitiveName(change: Difference, comparison: Comparison): string[] | null {
  const { isSecret, kind } = comparison;
  for (const field of fieldsOf(change)) {
    if (isLine(change, comparison)) {
      if (pathOfLine(field.node).some((name) => isSecret(`${name}:`))) return [];
      continue;
    }
    const path =
      findSensitivePath(field, isSecret, kind !== 'object') ??
      ((kind === 'plain' && isInSecret(field)) || isHinted(field, comparison)
        ? pathOf(field)
        : null);
    if (path !== null) return kind === 'object' ? shortenObjectPath(path, 2) : path;
  }
  return null;
}

/** Judges a change whose path is not sensitive by its values. */
export function findMask(change: Difference, comparison: Comparison): string[] | null {
  const sides = [change.from, change.to].flatMap((field, side) =>
    field ? { field, text: comparison.texts[side] as string } : [],
  );
  if (sides.some(({ field, text }) => isInPrivateKey(field, text))) return [];
  if (isLine(change, comparison))
    return sides.some(({ field, text }) => isSecretLine(field, text, comparison)) ? [] : null;
  const fields = fieldsOf(change);
  const values = fields.flatMap((field) => leavesOf(field)).map(({ node }) => unquote(node.value));
  const isMasked =
    fields.some((field) => holdsCredential(field, comparison)) ||
    listCredentials(comparison, (value) => values.includes(value)).length > 0;
  if (!isMasked) return null;
  const path = pathOf(fields[0] as Field);
  return comparison.kind === 'object' ? shortenObjectPath(path, 2) : path;
}

/** Returns the test for `printNode`. Only a Kubernetes object is printed with such members, whose others still matter. */
export function isHiddenMember({
  isSecret,
  isRedacted,
}: Comparison): Parameters<typeof printNode>[2] {
  return (text, member, container) =>
    isSecret(text) ||
    findItemName(member, container, isSecret) !== null ||
    (!isRedacted && mentionsCredential(text));
}

/** Returns the values of sensitive fields whose copies are hidden. `isWanted` comes first, because judging a path is slow. */
export function listCredentials(
  { trees, isSecret, outer }: Comparison,
  isWanted: (value: string) => boolean,
): string[] {
  const own = trees
    .flatMap(({ root }) => leavesOf(rootField(root), ({ value }) => isWanted(unquote(value))))
    .filter((leaf) => {
      const value = unquote(leaf.node.value);
      if (isPlainValue(value)) return false;
      const isAlias = lineageOf(leaf).some(({ node }) => node.isAlias);
      if (!isAlias && (value.length < MIN_COPY_CHARS || isSettingName(leaf.node.name)))
        return false;
      const path = findSensitivePath(leaf, isSecret, true);
      if (path === null) return false;
      const isOwnName = path.length >= pathOf(leaf).length;
      return isAlias || isOwnName || GROUP.test(path.at(-1) ?? '');
    })
    .map(({ node }) => unquote(node.value));
  return outer ? [...own, ...listCredentials(outer.comparison, isWanted)] : own;
}

function fieldsOf({ from, to }: Difference): Field[] {
  return [to, from].filter((field) => field !== undefined);
}

function isLine({ isComment }: Difference, { trees }: Comparison): boolean {
  return trees[0].format === 'lines' || isComment === true;
}

function isHinted(field: Field, { isRedacted }: Comparison): boolean {
  const { node } = field;
  return (
    !isRedacted && isScalar(node) && isHintedByPath(pathOf(field).join('.'), unquote(node.value))
  );
}

/** The manifest of a Kubernetes Secret is not decoded if it is stored as YAML. */
function isInSecret(field: Field): boolean {
  return lineageOf(field).some(
    ({ step, parent }) =>
      (step === 'data' || step === 'stringData') &&
      parent?.node.children.some(({ name, value }) => name === 'kind' && value === 'Secret'),
  );
}

function isInPrivateKey({ node }: Field, text: string): boolean {
  if (!text.includes('PRIVATE KEY')) return false;
  const above = text.split('\n', node.line - 1);
  const marker = above.findLast((line) => /-----(?:BEGIN|END) /.test(line)) ?? '';
  return /-----BEGIN [A-Z ]*PRIVATE KEY(?!.*-----END )/.test(marker);
}

/** A comment after a field is judged with that field's line. */
function isSecretLine({ node }: Field, text: string, { isSecret }: Comparison): boolean {
  const lines = text.split('\n', node.line + 1);
  const line = lines[node.line - 1] ?? node.value;
  if (isSecret(line) || mentionsCredential(line)) return true;
  const headings = pathOfLine(node);
  if (/^(?:data|stringData)$/.test(headings[0] ?? '') && /^kind: Secret\s*$/m.test(text))
    return true;
  if (headingsOf(node).some(({ value }) => value.endsWith(' {') && GROUP.test(value.slice(0, -2))))
    return true;
  const [, name = '', value = node.value] = /^"?([\w.-]+)"? *[:=] *(.*?),?$/.exec(node.value) ?? [];
  if (!/^[#;]/.test(value) && isHintedByPath([...headings, name].join('.'), value)) return true;
  const beside = VALUE_LINE.test(line) ? [lines[node.line - 2], lines[node.line]] : [];
  const itemNames = beside.flatMap((other = '') => NAME_LINE.exec(other)?.[1] ?? []);
  return itemNames.some((one) => isSecret(`${one}:`) || isHintedByPath(one, value));
}

function holdsCredential(field: Field, comparison: Comparison): boolean {
  const { isSecret, isRedacted, kind } = comparison;
  const { node } = field;
  if (isScalar(node)) {
    const isMentioned = !isRedacted && mentionsCredential(node.value);
    return isMentioned || isSecret(node.value) || isSecret(printNode(node, 0));
  }
  if (kind === 'object')
    return isSecret(printNode(node, CHECKED_CHARS, isHiddenMember(comparison)));
  return childFields(field).some(
    (member) =>
      // The path above has been judged already.
      findSensitivePath({ ...member, parent: rootField(node) }, isSecret, true) !== null ||
      isInSecret(member) ||
      isHinted(member, comparison) ||
      holdsCredential(member, comparison),
  );
}

/**
 * Decides which differences a summary masks. A field is judged by its own path and value: beside `DB_PASSWORD=hunter2`,
 * `LOG_LEVEL` is shown. A line or a comment has no path to rely on, so the entire text decides.
 *
 * The results are the names that a masked row may show, which can be none, or null if the change is not masked.
 */
import { isTrivial, mentionsCredential } from './credentials.ts';
import { shortenObjectPath } from './field-names.ts';
import { CHECKED_CHARS } from './preview.ts';
import { findItemName, findSensitivePath, type IsSecret, unquote } from './sensitive-paths.ts';
import { type Difference, isInPlace } from './tree/differences.ts';
import type { ValueTree } from './tree/read.ts';
import { LINE_FIELD, pathOfLine } from './tree/read-lines.ts';
import {
  type Field,
  isScalar,
  leavesOf,
  lineageOf,
  pathOf,
  printNode,
  rootField,
  type ValueNode,
} from './tree/tree.ts';

/** A shorter credential is a part of other texts by chance. */
const MIN_EMBEDDED_CHARS = 6;
const MANY_REPEATS = 200;
/** An address without a query, and without a path that could be a token. */
const PLAIN_URL = /^"?https?:\/\/[\w.:-]+(?:\/[a-z._-]*|\/v\d)*"?$/;

export interface Comparison {
  kind: 'plain' | 'object' | 'wire';
  isSecret: IsSecret;
  trees: readonly [before: ValueTree, after: ValueTree];
  texts: readonly [before: string, after: string];
  differences: readonly Difference[];
  /** The value that contains the compared texts. Its `texts` decide about a change that reveals too little itself. */
  outer: { path: readonly string[]; texts: readonly string[] };
}

/** Judges a change by its path alone. */
export function findSensitiveName(change: Difference, comparison: Comparison): string[] | null {
  const { isSecret, kind } = comparison;
  for (const field of fieldsOf(change)) {
    if (isLine(change, comparison)) {
      if (pathOfLine(field.node).some((name) => isSecret(`${name}:`))) return [];
      continue;
    }
    const path = findSensitivePath(field, isSecret, kind !== 'object');
    if (path !== null) return kind === 'object' ? shortenObjectPath(path, 2) : path;
  }
  return null;
}

/** Judges a change whose path is not sensitive by its values. */
export function findMask(change: Difference, comparison: Comparison): string[] | null {
  const { isSecret, kind, outer } = comparison;
  const fields = fieldsOf(change);
  if (isLine(change, comparison)) {
    const lines = fields.map(({ node }) => node.value);
    return [...lines, ...contextOfLines(change, comparison)].some(isSecret) ? [] : null;
  }
  const field = fields[0] as Field;
  const path = kind === 'object' ? shortenObjectPath(pathOf(field), 2) : pathOf(field);
  if (fields.some((one) => holdsCredential(one, comparison))) return path;
  if (hasSecretComment(change, comparison)) return path;
  if (kind === 'object') return null;
  // A `name: value` in JSON or YAML is unambiguous enough to stay readable, even if it mentions a token.
  const isPair =
    comparison.trees[0].format === 'yaml' &&
    isInPlace(change) &&
    fields.every(({ node }) => node.name !== '' && node.line === node.lastLine);
  if (repeatsCredential(change, comparison, isPair))
    return isInPlace(change) || fields.some(isAliased) ? path : [];
  if (isPair) return null;
  if (replacesCredential(change, comparison)) return [];
  if (!fields.some(isDoubtful) || !outer.texts.some(isSecret)) return null;
  // Without a value, the name itself may be the credential.
  if (isEmpty(field.node)) return [];
  return path.slice(0, path.findIndex(mentionsCredential) + 1 || undefined);
}

/** Returns the test for `printNode`. Only a Kubernetes object is printed with such members, whose others still matter. */
export function isHiddenMember({ isSecret }: Comparison): Parameters<typeof printNode>[2] {
  return (text, member, container) =>
    isSecret(text) || findItemName(member, container, isSecret) !== null;
}

function fieldsOf({ from, to }: Difference): Field[] {
  return [to, from].filter((field) => field !== undefined);
}

function isLine({ isComment }: Difference, { trees }: Comparison): boolean {
  return trees[0].format === 'lines' || isComment === true;
}

function isEmpty(node: ValueNode): boolean {
  return isScalar(node) && (node.value === '' || node.value === 'null');
}

/** Two lines that start with the same name need no context, unless another line names them, as a `value` or an anchor. */
function contextOfLines(change: Difference, { outer, texts }: Comparison): readonly string[] {
  const [name, otherName] = [change.from, change.to].map(
    (one) => LINE_FIELD.exec(one?.node.value ?? '')?.[1],
  );
  const isNamedElsewhere = fieldsOf(change).some(({ node }) => /value"?: |: &/i.test(node.value));
  if (change.isComment || isNamedElsewhere) return [...outer.texts, ...texts];
  if (name !== undefined && name === otherName) return [];
  return change.isReindented ? [...outer.texts, ...texts] : outer.texts;
}

function holdsCredential(field: Field, comparison: Comparison): boolean {
  const { isSecret, kind } = comparison;
  const { node } = field;
  if (isScalar(node)) return isSecret(node.value) || isSecret(printNode(node, 0));
  if (kind === 'object')
    return isSecret(printNode(node, CHECKED_CHARS, isHiddenMember(comparison)));
  return node.children.some((child, at) => {
    // The path above has been judged already.
    const member = {
      node: child,
      parent: rootField(node),
      step: node.kind === 'list' ? at : child.name,
    };
    return (
      findSensitivePath(member, isSecret, true) !== null || holdsCredential(member, comparison)
    );
  });
}

/** A comment in the line of a field belongs to it, as in `key: x # secret: rotate monthly`. */
function hasSecretComment({ from, to }: Difference, { trees, isSecret }: Comparison): boolean {
  return [from, to].some((field, side) =>
    trees[side]?.comments.some(({ line, value }) => line === field?.node.line && isSecret(value)),
  );
}

function isAliased(field: Field): boolean {
  return lineageOf(field).some(({ node }) => node.isAlias);
}

/**
 * An alias, a misspelled name, a swap or a connection string puts a credential under a harmless path. A pair in JSON or
 * YAML may equal a password by chance, as in `user: postgres`, so only an alias links it to one.
 */
function repeatsCredential(
  change: Difference,
  { trees, texts, isSecret }: Comparison,
  isPair: boolean,
): boolean {
  const fields = fieldsOf(change);
  if (fields.every(({ node }) => isScalar(node) && isTrivial(node.value))) return false;
  const needsAlias = isPair && !fields.some(isAliased);
  if (needsAlias && !texts.some((text) => text.includes('&'))) return false;
  const values = new Set(fields.flatMap((field) => leavesOf(field)).map(({ node }) => node.value));
  const printed = needsAlias ? [] : fields.map(({ node }) => printNode(node, CHECKED_CHARS));
  const isRepeated = (value: string) =>
    values.has(value) ||
    (value.length >= MIN_EMBEDDED_CHARS && printed.some((text) => text.includes(unquote(value))));
  const repeats = trees
    .flatMap(({ root }) => leavesOf(rootField(root)))
    .filter(({ node }) => isRepeated(node.value) && !isTrivial(node.value));
  // Thousands of settings may have the same value, and their text is checked faster than their paths.
  if (repeats.length > MANY_REPEATS && !texts.some(isSecret)) return false;
  return repeats.some(
    (leaf) => (!needsAlias || isAliased(leaf)) && findSensitivePath(leaf, isSecret, true) !== null,
  );
}

/** A field that appears while a credential disappears, or the reverse, may be that credential with a new name and value. */
function replacesCredential({ from, to }: Difference, comparison: Comparison): boolean {
  if (from && to) return false;
  const isCredential = (field: Field | undefined) =>
    field !== undefined &&
    !isEmpty(field.node) &&
    (findSensitivePath(field, comparison.isSecret, true) !== null ||
      holdsCredential(field, comparison));
  const [own, opposite] = to ? (['to', 'from'] as const) : (['from', 'to'] as const);
  return comparison.differences.some(
    (other) => !other.isComment && isCredential(other[opposite]) && !isCredential(other[own]),
  );
}

/**
 * Returns whether a field only hints at a credential, as `stripe.key` or `redis-server --requirepass x` do. It is masked
 * if the value has credentials at all.
 */
function isDoubtful(field: Field): boolean {
  // The manifest of a Kubernetes Secret is not decoded if it is stored as YAML.
  const isSecretKind = ({ name, value }: ValueNode) => name === 'kind' && value === 'Secret';
  if (lineageOf(field).some(({ parent }) => parent?.node.children.some(isSecretKind))) return true;
  if (PLAIN_URL.test(field.node.value)) return false;
  if (mentionsCredential(pathOf(field).join('.')) && !isTrivial(field.node.value)) return true;
  return leavesOf(field).some(({ node, parent }) => {
    const isEmptyMember = node.name !== '' && isEmpty(node);
    if (!isEmptyMember && isTrivial(node.value)) return false;
    // A stray line of a key or a password is read as a name without a value.
    if (node.value === '' && /^[a-z\d/]+$/i.test(node.name)) return true;
    if (mentionsCredential(`${node.name} ${node.value}`)) return true;
    if (parent !== field.parent || (node.name !== '' && !isEmptyMember)) return false;
    const previous = parent?.node.children[parent.node.children.indexOf(node) - 1];
    return previous !== undefined && mentionsCredential(previous.name || previous.value);
  });
}

// Finds the fields of a message that its schema does not define, and carries them over to an edited message.
import { fromBinary, type Registry, toBinary, toJson } from '@bufbuild/protobuf';
import { type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect';
import type { Any } from '@bufbuild/protobuf/wkt';

/** Pairing edited elements compares each with each. Beyond this many comparisons they are paired in order. */
const MAX_COMPARISONS = 250_000;

/** A nested message, or the messages of a repeated field. */
type Children = Map<string, ReflectMessage | ReflectMessage[]>;

/** Returns the paths of the unknown fields, such as `items[0].#7`. */
export function unknownPaths(message: ReflectMessage, registry: Registry, path = ''): string[] {
  const own = new Set((message.getUnknown() ?? []).map(({ no }) => `${path}#${no}`));
  const packed = unpack(message, registry);
  const nested = [...childrenOf(message)].flatMap(([name, child]) =>
    Array.isArray(child)
      ? child.flatMap((one, i) => unknownPaths(one, registry, `${path}${name}[${i}].`))
      : unknownPaths(child, registry, `${path}${name}.`),
  );
  return [...own, ...nested, ...(packed === null ? [] : unknownPaths(packed, registry, path))];
}

/** Copies the unknown fields of `from`, at every depth, to the corresponding parts of `to`. */
export function copyUnknown(from: ReflectMessage, to: ReflectMessage, registry: Registry): void {
  const unknown = from.getUnknown();
  if (unknown !== undefined) to.setUnknown(unknown);
  const [packedFrom, packedTo] = [unpack(from, registry), unpack(to, registry)];
  if (packedFrom !== null && packedTo !== null && packedFrom.desc === packedTo.desc) {
    copyUnknown(packedFrom, packedTo, registry);
    (to.message as Any).value = toBinary(packedTo.desc, packedTo.message);
  }
  const targets = childrenOf(to);
  for (const [name, child] of childrenOf(from)) {
    const target = targets.get(name);
    if (target === undefined) continue;
    for (const [a, b] of pair([child].flat(), [target].flat(), registry))
      copyUnknown(a, b, registry);
  }
}

function childrenOf(message: ReflectMessage): Children {
  const children: Children = new Map();
  // These types cannot gain fields, and the library represents them as plain JSON.
  if (/^google\.protobuf\.(Struct|Value|ListValue)$/.test(message.desc.typeName)) return children;
  for (const field of message.fields) {
    if (field.message === undefined || !message.isSet(field)) continue;
    if (field.fieldKind === 'message') children.set(field.jsonName, message.get(field));
    else if (field.fieldKind === 'list') {
      children.set(field.jsonName, [...message.get(field)] as ReflectMessage[]);
    } else if (field.fieldKind === 'map') {
      for (const [key, value] of message.get(field)) {
        children.set(`${field.jsonName}[${String(key)}]`, value as ReflectMessage);
      }
    }
  }
  return children;
}

/** Returns the message inside a google.protobuf.Any, or null for any other message. */
function unpack(message: ReflectMessage, registry: Registry): ReflectMessage | null {
  if (message.desc.typeName !== 'google.protobuf.Any') return null;
  const { typeUrl, value } = message.message as Any;
  const desc = registry.getMessage(typeUrl.slice(typeUrl.lastIndexOf('/') + 1));
  return desc === undefined ? null : reflect(desc, fromBinary(desc, value));
}

/**
 * Pairs the elements of a repeated field before and after an edit, which may have moved, changed, added or removed
 * some. Unchanged elements are paired first, then those with the most equal fields. The rest are paired in order if
 * their number is the same, and otherwise count as removed and added.
 */
function pair(
  before: readonly ReflectMessage[],
  after: readonly ReflectMessage[],
  registry: Registry,
): [ReflectMessage, ReflectMessage][] {
  const pairs: [ReflectMessage, ReflectMessage][] = [];
  const [left, right] = [new Set(before), new Set(after)];
  const join = (a: ReflectMessage | undefined, b: ReflectMessage | undefined) => {
    if (a === undefined || b === undefined || !left.has(a) || !right.has(b)) return;
    left.delete(a);
    right.delete(b);
    pairs.push([a, b]);
  };
  if (before.length > 1 || after.length > 1) {
    const fields = new Map([...before, ...after].map((one) => [one, fieldTexts(one, registry)]));
    const textOf = (one: ReflectMessage) => (fields.get(one) ?? []).join();
    const byText = new Map<string, ReflectMessage[]>();
    for (const a of before.toReversed()) {
      byText.getOrInsert(textOf(a), []).push(a);
    }
    for (const b of after) join(byText.get(textOf(b))?.pop(), b);
    const shared = (a: ReflectMessage, b: ReflectMessage) =>
      (fields.get(a) ?? []).filter((text) => fields.get(b)?.includes(text)).length;
    const rest = left.size * right.size > MAX_COMPARISONS ? [] : [...left];
    const scored = rest.flatMap((a) => [...right].map((b) => ({ a, b, score: shared(a, b) })));
    for (const { a, b, score } of scored.sort((x, y) => y.score - x.score))
      if (score > 0) join(a, b);
  }
  if (left.size === right.size) {
    const rest = [...right];
    [...left].forEach((a, i) => {
      join(a, rest[i]);
    });
  }
  return pairs;
}

/** Returns each known field of a message with its value, as text. */
function fieldTexts({ desc, message }: ReflectMessage, registry: Registry): string[] {
  const json = toJson(desc, message, { registry });
  const entries = typeof json === 'object' && json !== null ? Object.entries(json) : [json];
  return entries.map((entry) => JSON.stringify(entry));
}

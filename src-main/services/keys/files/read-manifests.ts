/** Reads the keys of Kubernetes ConfigMaps and Secrets, in YAML or JSON. */
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { base64Bytes, joinNames, leftOut, type Parsed, textEntry } from './entry.ts';
import { markSecrets } from './secret-entries.ts';
import { fieldsOf, isNull, type YamlField, type YamlNode, yamlRoots } from './yaml-tree.ts';

/** The fields that hold keys: as text, then as base64. */
const DATA: Readonly<Record<string, readonly [string, string]>> = {
  ConfigMap: ['data', 'binaryData'],
  Secret: ['stringData', 'data'],
};
/** These fields describe the object and hold none of its content. */
const ENVELOPE = ['apiVersion', 'kind', 'metadata', 'type', 'immutable'];

/**
 * To avoid collisions, keys are prefixed with the object's name if there are several objects, and also with its
 * namespace if there are several namespaces.
 */
export function* readManifests(text: Iterable<string>): Generator<Parsed> {
  const objects: YamlNode[] = [];
  for (const root of yamlRoots(text, true)) {
    if (!('kind' in root)) yield root;
    else {
      const items = root.kind === 'list' ? root : childOf(root, 'items');
      for (const object of items?.kind === 'list' ? items.children : [root]) objects.push(object);
    }
  }
  const metadata = (object: YamlNode, name: string) => textOf(childOf(object, 'metadata'), name);
  const namespaceOf = (object: YamlNode) => metadata(object, 'namespace') || 'default';
  const withKeys = objects.filter((object) => Object.hasOwn(DATA, textOf(object, 'kind')));
  const hasNamespaces = new Set(withKeys.map(namespaceOf)).size > 1;
  for (const object of objects) {
    const names = objects.length === 1 ? [] : [metadata(object, 'name')];
    const keys = keysOf(object, hasNamespaces ? [namespaceOf(object), ...names] : names);
    yield* markSecrets(keys, isSecretManifest(object));
  }
}

export function isSecretManifest(object: YamlNode): boolean {
  return textOf(object, 'kind') === 'Secret';
}

function childOf(node: YamlNode | undefined, name: string): YamlNode | undefined {
  return node?.kind === 'map'
    ? fieldsOf(node).find((field) => field.name === name)?.node
    : undefined;
}

function textOf(node: YamlNode | undefined, name: string): string {
  return String(childOf(node, name)?.value ?? '');
}

function* keysOf(object: YamlNode, folder: readonly string[]): Generator<Parsed> {
  const kind = textOf(object, 'kind');
  if (!Object.hasOwn(DATA, kind)) {
    return yield { line: object.line, message: keysMessage('manifestExpected', { kind }).text };
  }
  const [textField, base64Field] = DATA[kind] as [string, string];
  const texts = childOf(object, textField);
  const overridden = new Set(texts?.kind === 'map' ? fieldsOf(texts).map(({ name }) => name) : []);
  for (const { name: part, line, node } of fieldsOf(object)) {
    if (ENVELOPE.includes(part) || isNull(node)) continue;
    if (part !== textField && part !== base64Field) yield leftOut('field', part);
    else if (node.kind !== 'map')
      yield { line, message: importsMessage('notMapping', { name: part }).text };
    else {
      for (const field of fieldsOf(node)) {
        // The text takes precedence, as in Kubernetes.
        const isOverridden = part === base64Field && overridden.has(field.name);
        yield isOverridden
          ? leftOut('field', `${part}.${field.name}`)
          : entryOf(field, folder, part === base64Field);
      }
    }
  }
}

function entryOf(
  { name, line, node }: YamlField,
  folder: readonly string[],
  isBase64: boolean,
): Parsed {
  if (node.kind !== 'scalar')
    return { line, message: keysMessage('fieldNotString', { name }).text };
  const key = joinNames([...folder, name]);
  const value = isNull(node) ? '' : node.value;
  if (!isBase64 || typeof value !== 'string') return textEntry(line, key, value);
  const bytes = base64Bytes(value, name);
  return typeof bytes === 'string' ? { line, message: bytes } : textEntry(line, key, bytes);
}

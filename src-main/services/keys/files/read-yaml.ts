/** Reads keys from YAML: a list of records, or nested mappings. */
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { joinNames, leftOut, type Parsed, readRecord, textEntry } from './entry.ts';
import { isSecretManifest } from './read-manifests.ts';
import { markSecrets } from './secret-entries.ts';
import { fieldsOf, type YamlNode, yamlRoots } from './yaml-tree.ts';

export function* readYaml(text: Iterable<string>): Generator<Parsed> {
  for (const root of yamlRoots(text)) {
    if (!('kind' in root)) yield root;
    else if (root.kind === 'map')
      yield* markSecrets(leavesOf([], root, root.line), isSecretManifest(root));
    else if (root.kind === 'list') for (const item of root.children) yield* readItem(item);
    else yield { line: root.line, message: keysMessage('mappingExpected').text };
  }
}

function* readItem(item: YamlNode): Generator<Parsed> {
  const { line } = item;
  if (item.kind !== 'map') return yield* readRecord(null, line, 'jsonl');
  const record: Record<string, unknown> = Object.create(null);
  for (const { name, node } of fieldsOf(item)) {
    if (name in record)
      return yield { line, message: importsMessage('repeatedField', { name }).text };
    record[name] = node.kind === 'scalar' ? node.value : {};
  }
  yield* readRecord(record, line, 'jsonl');
}

function* leavesOf(path: readonly string[], node: YamlNode, line: number): Generator<Parsed> {
  if (node.kind === 'scalar') return yield textEntry(line, joinNames(path), node.value);
  const fields =
    node.kind === 'map'
      ? fieldsOf(node)
      : node.children.map((one, i) => ({ name: `${i}`, line: one.line, node: one }));
  if (fields.length === 0 && path.length > 0) yield leftOut('empty', joinNames(path));
  for (const field of fields) yield* leavesOf([...path, field.name], field.node, field.line);
}

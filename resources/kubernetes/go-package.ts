// Reads the messages of one Kubernetes API package. generated.proto gives field numbers and types, because it matches
// the bytes that Kubernetes writes even where a struct tag does not. The Go structs give the JSON names and rules.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Field {
  number: number;
  /** A scalar, or the full name of a message. */
  type: string;
  /** The JSON name. */
  name: string;
  shape: string;
  rule: string;
}

export interface ApiPackage {
  apiVersion: string;
  /** The fields of each message, by its full protobuf name. */
  messages: Map<string, Field[]>;
}

export interface ReadOptions {
  /** Resolves a Go import path. */
  dirOf: (importPath: string) => string;
  /** Selects the messages whose JSON does not follow from their fields. */
  isCustom: (name: string) => boolean;
  warn: (message: string) => void;
}

interface GoField {
  /** The names in the JSON tag, in the protobuf tag and in Go. */
  names: (string | undefined)[];
  jsonName: string;
  isPointer: boolean;
  options: string[];
  tagNumber: number;
}

interface GoPackage {
  group: string | undefined;
  types: Map<string, { fields: GoField[] } | { target: string; importPath: string | undefined }>;
}

const withoutComments = (text: string) => text.replace(/^\s*\/\/.*$/gm, '');

/** Returns the package's API group and its type declarations, by name. */
function readGo(dir: string): GoPackage {
  const types: GoPackage['types'] = new Map();
  let group: string | undefined;
  for (const file of readdirSync(dir)) {
    if (!file.endsWith('.go') || /_test\.go$|generated/.test(file)) continue;
    const text = withoutComments(readFileSync(join(dir, file), 'utf8'));
    group ??= /\bGroupName = "(.*)"/.exec(text)?.[1];
    for (const [, name = '', body = ''] of text.matchAll(
      /^type (\w+) struct ?\{(\s*\}|.*?^\})/gms,
    )) {
      types.set(name, { fields: body.split('\n').flatMap(goField) });
    }
    for (const [, name = '', target = ''] of text.matchAll(/^type (\w+) (?:= )?([\w.[\]]+)$/gm)) {
      const [, alias, local = ''] = /^(?:(\w+)\.)?(.*)$/.exec(target) ?? [];
      const imported = new RegExp(`^\\s*(?:import )?(?:${alias} "(.*)"|"(.*/${alias})")`, 'm');
      const found = alias === undefined ? null : imported.exec(text);
      types.set(name, { target: local, importPath: found?.[1] ?? found?.[2] });
    }
  }
  return { group, types };
}

function goField(line: string): GoField | [] {
  const match = /^\s*(?:(\w+)\s+)?([^\s`}]+)\s*(?:`(.*)`)?\s*(?:\/\/.*)?$/.exec(line);
  if (match === null) return [];
  const [, name, type = '', tags = ''] = match;
  const [jsonName, ...options] = (/json:"(.*?)"/.exec(tags)?.[1] ?? '').split(',');
  const tag = /protobuf:"\w+,(\d+)(?:.*?name=(\w+))?/.exec(tags);
  return {
    names: [jsonName, tag?.[2], name ?? type.replace(/^.*[.*]/, '')],
    // An embedded struct without a JSON name is inlined.
    jsonName: jsonName || name || '',
    isPointer: type.startsWith('*'),
    options,
    tagNumber: Number(tag?.[1]),
  };
}

/** Returns the fields of a struct, following `type A B` across packages, or 'list' for `type A []B`. */
function goFields(
  dir: string,
  name: string,
  dirOf: ReadOptions['dirOf'],
  read: (dir: string) => GoPackage,
): GoField[] | 'list' {
  const type = read(dir).types.get(name);
  if (type === undefined) throw new Error(`${dir}: no Go type ${name}`);
  if ('fields' in type) return type.fields;
  if (type.target.startsWith('[]')) return 'list';
  return goFields(type.importPath ? dirOf(type.importPath) : dir, type.target, dirOf, read);
}

const PROTO_FIELD = /(?:(optional|repeated) ([\w.]+)|map<\w+, ([\w.]+)>) (\w+) = (\d+)/g;
const SCALAR = /^(string|bytes|bool|int32|int64|double)$/;

export function readPackage(dir: string, { dirOf, isCustom, warn }: ReadOptions): ApiPackage {
  const cache = new Map<string, GoPackage>();
  const read = (path: string) => cache.getOrInsertComputed(path, readGo);
  const proto = withoutComments(readFileSync(join(dir, 'generated.proto'), 'utf8'));
  const protoPackage = /^package (.*);/m.exec(proto)?.[1];
  if (protoPackage === undefined) throw new Error(`${dir}: generated.proto names no package`);
  const fullName = (type: string) => {
    if (SCALAR.test(type)) return type;
    return type.includes('.') ? type.replace(/^\./, '') : `${protoPackage}.${type}`;
  };

  const messages = new Map<string, Field[]>();
  for (const [, name = '', body = ''] of proto.matchAll(/^message (\w+) \{(.*?)^\}/gms)) {
    if (isCustom(fullName(name))) continue;
    const struct = goFields(dir, name, dirOf, read);
    const fields = [...body.matchAll(PROTO_FIELD)].map((match) => {
      const [, label, type, mapType = '', protoName = '', digits] = match;
      const field = { number: Number(digits), type: fullName(type ?? mapType) };
      if (struct === 'list') return { ...field, name: '.', shape: '[]', rule: 'always' };
      const go = findField(struct, protoName);
      if (go === undefined) throw new Error(`${dir}: no Go field for ${name}.${protoName}`);
      if (go.tagNumber !== field.number) {
        warn(`${fullName(name)}.${protoName}: tag ${go.tagNumber}, wire ${field.number}`);
      }
      const shape = mapType ? '{}' : label === 'repeated' ? '[]' : go.isPointer ? '*' : '';
      return { ...field, name: go.jsonName || '...', shape, rule: ruleOf(go.options) };
    });
    messages.set(fullName(name), fields);
  }
  const version = protoPackage.replace(/^.*\./, '');
  const { group } = read(dir);
  return { apiVersion: group ? `${group}/${version}` : version, messages };
}

function findField(struct: GoField[], protoName: string): GoField | undefined {
  const isNamed = (name: string | undefined) => name?.toLowerCase() === protoName.toLowerCase();
  return [0, 2, 1].map((i) => struct.find(({ names }) => isNamed(names[i]))).find(Boolean);
}

function ruleOf(options: string[]): string {
  if (options.includes('omitzero')) return 'omitzero';
  return options.includes('omitempty') ? '' : 'always';
}

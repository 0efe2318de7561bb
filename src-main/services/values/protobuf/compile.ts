// Compiles the user's schema files. Types are found by name in all files, not through import paths, because a browser
// uploads files without their folders. An import that only defines options may therefore be missing.
import { clone, create, createFileRegistry, fromBinary, type Registry } from '@bufbuild/protobuf';
import {
  type DescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  FileDescriptorSetSchema,
  file_google_protobuf_any,
  file_google_protobuf_api,
  file_google_protobuf_descriptor,
  file_google_protobuf_duration,
  file_google_protobuf_empty,
  file_google_protobuf_field_mask,
  file_google_protobuf_source_context,
  file_google_protobuf_struct,
  file_google_protobuf_timestamp,
  file_google_protobuf_type,
  file_google_protobuf_wrappers,
} from '@bufbuild/protobuf/wkt';
import { errorMessage } from '#base/errors.ts';
import { orElse } from '#base/or-else.ts';
import { MAX_SCHEMA_BYTES, type SchemaFile } from '#contract/values/decoded.ts';
import { valuesMessage } from '#messages/values.ts';
import { failure } from '../../shared/errors.ts';
import { parseProto } from './parse-proto.ts';

const WELL_KNOWN_PACKAGE = 'google.protobuf';
const WELL_KNOWN = [
  file_google_protobuf_any,
  file_google_protobuf_api,
  file_google_protobuf_descriptor,
  file_google_protobuf_duration,
  file_google_protobuf_empty,
  file_google_protobuf_field_mask,
  file_google_protobuf_source_context,
  file_google_protobuf_struct,
  file_google_protobuf_timestamp,
  file_google_protobuf_type,
  file_google_protobuf_wrappers,
];

interface Definition {
  file: FileDescriptorProto;
  /** Null for an enum. */
  message: DescriptorProto | null;
}

/** Returns the types of the files and the well-known types. Throws InvalidArgument, TooLarge. */
export function compileSchemas(sources: readonly SchemaFile[]): Registry {
  if (sources.reduce((sum, { content }) => sum + content.length, 0) > MAX_SCHEMA_BYTES) {
    throw failure(
      'TooLarge',
      valuesMessage('schemasTooLarge', { max: MAX_SCHEMA_BYTES / 2 ** 20 }),
    );
  }
  const all = [
    ...WELL_KNOWN.map(({ proto }) => clone(FileDescriptorProtoSchema, proto)),
    ...sources.flatMap(descriptorsOf).filter((file) => file.package !== WELL_KNOWN_PACKAGE),
  ];
  // Two descriptor sets may include the same import.
  const files = new Map(all.map((file) => [file.name, file]));
  link([...files.values()]);
  try {
    return createFileRegistry(create(FileDescriptorSetSchema, { file: importsFirst(files) }));
  } catch (error) {
    const cause = errorMessage(error);
    throw failure('InvalidArgument', valuesMessage('invalidSchema', { cause }));
  }
}

/** Returns the names of the user's message types in order, followed by the well-known types. */
export function messageTypes(registry: Registry): string[] {
  const names = [...registry]
    .filter(({ kind, file }) => kind === 'message' && file.name !== 'google/protobuf/descriptor')
    .map(({ typeName }) => typeName)
    .sort();
  const isWellKnown = (name: string) => name.startsWith(`${WELL_KNOWN_PACKAGE}.`);
  return [...names.filter((name) => !isWellKnown(name)), ...names.filter(isWellKnown)];
}

function descriptorsOf({ name, content }: SchemaFile): FileDescriptorProto[] {
  if (/\.proto$/i.test(name)) {
    try {
      // Comments are often in a legacy encoding, so invalid UTF-8 is not an error.
      return [parseProto(name, new TextDecoder().decode(content))];
    } catch (error) {
      const cause = errorMessage(error);
      throw failure('InvalidArgument', valuesMessage('unparsable', { file: name, cause }));
    }
  }
  const files = descriptorSetOf(content);
  if (files.length > 0 && files.every((file) => file.name !== '')) return files;
  const problem = valuesMessage('notASchema', { file: name });
  throw failure('InvalidArgument', problem, valuesMessage('makeDescriptorSet'));
}

function descriptorSetOf(content: Uint8Array): FileDescriptorProto[] {
  return orElse(() => fromBinary(FileDescriptorSetSchema, content).file, []);
}

/** Resolves the type of every field, and replaces each file's imports by the files whose types it uses. */
function link(files: readonly FileDescriptorProto[]): void {
  const definitions = definitionsOf(files);
  const used = new Map(files.map((file) => [file, new Set<string>()]));
  for (const [scope, { file, message }] of definitions) {
    if (message === null) continue;
    message.extension = [];
    for (const field of message.field.filter(({ typeName }) => typeName !== '')) {
      const target = resolve(field, scope, definitions);
      if (target === undefined) throw missingType(file, field.typeName, files);
      if (target.file !== file) used.get(file)?.add(target.file.name);
    }
  }
  for (const [file, names] of used) {
    const unused = { publicDependency: [], weakDependency: [], service: [], extension: [] };
    Object.assign(file, { ...unused, dependency: [...names] });
  }
}

/** Returns all messages and enums by their full name, which starts with a dot. */
function definitionsOf(files: readonly FileDescriptorProto[]): Map<string, Definition> {
  const definitions = new Map<string, Definition>();
  const define = (name: string, file: FileDescriptorProto, message: DescriptorProto | null) => {
    const first = definitions.get(name)?.file.name;
    if (first !== undefined) {
      const params = { type: name.slice(1), first, second: file.name };
      const problem = valuesMessage('duplicateType', params);
      throw failure('InvalidArgument', problem, valuesMessage('removeOne'));
    }
    definitions.set(name, { file, message });
    for (const one of message?.nestedType ?? []) define(`${name}.${one.name}`, file, one);
    for (const one of message?.enumType ?? []) define(`${name}.${one.name}`, file, null);
  };
  for (const file of files) {
    const scope = file.package === '' ? '' : `.${file.package}`;
    for (const one of file.messageType) define(`${scope}.${one.name}`, file, one);
    for (const one of file.enumType) define(`${scope}.${one.name}`, file, null);
  }
  return definitions;
}

/** Looks for a field's type from the innermost scope outwards, and stores its full name and kind in the field. */
function resolve(
  field: FieldDescriptorProto,
  scope: string,
  definitions: ReadonlyMap<string, Definition>,
): Definition | undefined {
  const { typeName } = field;
  const parts = scope.split('.');
  const candidates = typeName.startsWith('.')
    ? [typeName]
    : parts.map((_, i) => [...parts.slice(0, parts.length - i), typeName].join('.'));
  const name = candidates.find((candidate) => definitions.has(candidate));
  const target = definitions.get(name ?? '');
  if (name === undefined || target === undefined) return undefined;
  field.typeName = name;
  if (target.message === null) field.type = FieldType.ENUM;
  else if (field.type !== FieldType.GROUP) field.type = FieldType.MESSAGE;
  return target;
}

function missingType(file: FileDescriptorProto, type: string, all: readonly FileDescriptorProto[]) {
  const baseName = (path: string) => path.slice(path.lastIndexOf('/') + 1);
  const present = new Set(all.map(({ name }) => baseName(name)));
  const files = file.dependency.filter((path) => !present.has(baseName(path))).join(', ');
  return failure(
    'InvalidArgument',
    valuesMessage('missingType', { file: file.name, type: type.replace(/^\./, '') }),
    files === '' ? valuesMessage('addDefinition') : valuesMessage('addImports', { files }),
  );
}

function importsFirst(files: ReadonlyMap<string, FileDescriptorProto>): FileDescriptorProto[] {
  const sorted: FileDescriptorProto[] = [];
  const seen = new Set<string>();
  const visit = (name: string) => {
    const file = files.get(name);
    if (file === undefined || seen.has(name)) return;
    seen.add(name);
    file.dependency.forEach(visit);
    sorted.push(file);
  };
  for (const name of files.keys()) visit(name);
  return sorted;
}

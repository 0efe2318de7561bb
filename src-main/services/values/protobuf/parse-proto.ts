// Converts a .proto file to a descriptor. Type names stay as they were written until compile.ts resolves them.
import { create, fromJson, type JsonValue, type MessageInitShape } from '@bufbuild/protobuf';
import { protoCamelCase } from '@bufbuild/protobuf/reflect';
import {
  type DescriptorProtoSchema,
  Edition,
  type EnumDescriptorProtoSchema,
  FeatureSetSchema,
  type FieldDescriptorProtoSchema,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  FieldDescriptorProto_Label as Label,
} from '@bufbuild/protobuf/wkt';
import protobuf from 'protobufjs';

type MessageInit = MessageInitShape<typeof DescriptorProtoSchema>;
type FieldInit = MessageInitShape<typeof FieldDescriptorProtoSchema>;
type EnumInit = MessageInitShape<typeof EnumDescriptorProtoSchema>;

const COMMENTS = /\/\/.*|\/\*[\s\S]*?\*\//g;
const SYNTAX = /^\s*(?:syntax|edition)\s*=\s*["'](\w+)["']/;
const EDITIONS: Readonly<Record<string, Edition>> = {
  2023: Edition.EDITION_2023,
  2024: Edition.EDITION_2024,
};

/** Throws the parser's error, which has the line number. Services and extensions are left out. */
export function parseProto(name: string, source: string): FileDescriptorProto {
  const parsed = protobuf.parse(source, { keepCase: true });
  const scope = parsed.package ? parsed.root.define(parsed.package) : parsed.root;
  const syntax = SYNTAX.exec(source.replace(COMMENTS, ''))?.[1] ?? 'proto2';
  const edition = EDITIONS[syntax];
  return create(FileDescriptorProtoSchema, {
    name,
    package: parsed.package ?? '',
    dependency: parsed.imports ?? [],
    ...(edition === undefined ? { syntax } : { syntax: 'editions', edition }),
    messageType: messagesIn(scope),
    enumType: enumsIn(scope),
  });
}

function messagesIn(scope: protobuf.NamespaceBase): MessageInit[] {
  return scope.nestedArray.filter((one) => one instanceof protobuf.Type).map(toMessage);
}

function enumsIn(scope: protobuf.NamespaceBase): EnumInit[] {
  return scope.nestedArray
    .filter((one) => one instanceof protobuf.Enum)
    .map((one) => ({
      name: one.name,
      value: Object.entries(one.values).map(([name, number]) => ({ name, number })),
      options: featuresOf(one),
    }));
}

function toMessage(type: protobuf.Type): MessageInit {
  const fields = type.fieldsArray.filter((field) => !field.declaringField);
  const maps = fields.filter((field: object) => field instanceof protobuf.MapField);
  return {
    name: type.name,
    field: fields.map((field) => toField(field, type)),
    oneofDecl: type.oneofsArray.map(({ name }) => ({ name })),
    nestedType: [...messagesIn(type), ...maps.map(toMapEntry)],
    enumType: enumsIn(type),
    options: featuresOf(type),
  };
}

function toField(field: protobuf.Field, parent: protobuf.Type): FieldInit {
  const { name, id, partOf, options = {} } = field;
  const isRequired = (field as { rule?: string }).rule === 'required';
  const isGroup = (parent.get(field.type) as { group?: boolean } | null)?.group === true;
  const single = isRequired ? Label.REQUIRED : Label.OPTIONAL;
  return {
    name,
    number: id,
    jsonName: typeof options.json_name === 'string' ? options.json_name : protoCamelCase(name),
    label: field.repeated || field.map ? Label.REPEATED : single,
    ...typeOf(field.map ? entryName(field) : field.type),
    ...(isGroup && { type: FieldType.GROUP }),
    ...(partOf && { oneofIndex: parent.oneofsArray.indexOf(partOf) }),
    ...(options.proto3_optional === true && { proto3Optional: true }),
    options: {
      ...(typeof options.packed === 'boolean' && { packed: options.packed }),
      ...featuresOf(field),
    },
  };
}

/** A map is a repeated message with a key and a value. */
function toMapEntry(field: protobuf.Field): MessageInit {
  const { keyType } = field as unknown as protobuf.MapField;
  return {
    name: entryName(field),
    field: [
      { name: 'key', jsonName: 'key', number: 1, ...typeOf(keyType) },
      { name: 'value', jsonName: 'value', number: 2, ...typeOf(field.type) },
    ],
    options: { mapEntry: true },
  };
}

function entryName({ name }: protobuf.Field): string {
  return `${protobuf.util.ucFirst(protoCamelCase(name))}Entry`;
}

function typeOf(name: string): { type: FieldType } | { typeName: string } {
  if (!Object.hasOwn(protobuf.types.basic, name)) return { typeName: name };
  return { type: FieldType[name.toUpperCase() as keyof typeof FieldType] };
}

/** The parser copies the features of a file to its top-level types. */
function featuresOf({ options }: protobuf.ReflectionObject) {
  const features = options?.features as JsonValue | undefined;
  if (features === undefined) return {};
  return { features: fromJson(FeatureSetSchema, features, { ignoreUnknownFields: true }) };
}

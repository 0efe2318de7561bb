// Messages about decoding values and about protobuf schemas.
import { defineMessages } from '#base/message.ts';

export const valuesMessage = defineMessages('values', {
  mismatch: {
    en: 'the value is not a valid {type}: {cause}',
    zh: '该值不是有效的 {type}：{cause}',
  },
  wrongWireType: {
    en: 'the field {field} is stored with a different type',
    zh: '字段 {field} 的存储类型不符',
  },
  notUtf8: { en: 'the field {field} is not UTF-8 text', zh: '字段 {field} 不是 UTF-8 文本' },
  noKnownField: { en: 'none of its fields is in the schema', zh: '其所有字段都不在 schema 中' },
  notProtobuf: { en: 'the bytes are not a protobuf message', zh: '这些字节不是 protobuf 消息' },
  unknownFields: {
    en: 'fields that the schema does not define are kept on save: {fields}',
    zh: 'schema 未定义的字段会在保存时保留：{fields}',
  },
  invalidMessage: {
    en: 'the JSON is not a valid {type}: {cause}',
    zh: '该 JSON 不是有效的 {type}：{cause}',
  },
  notDecrypted: {
    en: "load the cluster's EncryptionConfiguration to view this value",
    zh: '加载集群的 EncryptionConfiguration 后即可查看该值',
  },
  kms: {
    en: 'only the KMS plugin of the API server can decrypt this value',
    zh: '只有 API server 的 KMS 插件能解密该值',
  },
  notAnObject: {
    en: 'the value is damaged or is not a Kubernetes object',
    zh: '该值已损坏，或不是 Kubernetes 对象',
  },
  withheld: {
    en: 'the value holds secret data that cannot be masked field by field',
    zh: '该值包含无法逐字段遮盖的机密数据',
  },
  unparsable: { en: 'cannot parse {file}: {cause}', zh: '无法解析 {file}：{cause}' },
  notASchema: {
    en: '{file} is neither a .proto file nor a descriptor set',
    zh: '{file} 既不是 .proto 文件，也不是描述符集',
  },
  makeDescriptorSet: {
    en: 'create a descriptor set with protoc --include_imports --descriptor_set_out=FILE',
    zh: '可使用 protoc --include_imports --descriptor_set_out=FILE 生成描述符集',
  },
  missingType: {
    en: '{file} uses the type {type}, which no file defines',
    zh: '{file} 使用了类型 {type}，但没有文件定义它',
  },
  addImports: { en: 'add the files that it imports: {files}', zh: '请添加它导入的文件：{files}' },
  addDefinition: { en: 'add the file that defines the type', zh: '请添加定义该类型的文件' },
  duplicateType: {
    en: 'the type {type} is defined in both {first} and {second}',
    zh: '类型 {type} 同时在 {first} 和 {second} 中定义',
  },
  removeOne: { en: 'remove one of the two files', zh: '请移除其中一个文件' },
  invalidSchema: { en: 'the schema is invalid: {cause}', zh: 'schema 无效：{cause}' },
  schemasTooLarge: {
    en: 'the schema files are larger than {max} MiB in total',
    zh: 'schema 文件总大小超过 {max} MiB',
  },
  noSuchType: {
    en: 'the schema files define no message type {type}',
    zh: 'schema 文件中没有消息类型 {type}',
  },
  useFullName: {
    en: 'use the full name of a type, including its package',
    zh: '请使用包含包名的完整类型名',
  },
  duplicatePrefix: {
    en: 'the prefix "{prefix}" has more than one message type',
    zh: '前缀“{prefix}”被指定了多个消息类型',
  },
});

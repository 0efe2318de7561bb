import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages for decoded values, and for the dialogs that set up protobuf schemas and decryption keys. */
const en = {
  noSchema: 'Binary value without a schema',
  assignType: 'Use a .proto file…',
  editSchemas: 'Schemas…',
  keys: 'Decryption…',
  loadKeys: 'Load EncryptionConfiguration…',
  decodeBase64: 'Decode base64',
  copyJson: 'Copy as JSON',
  copyYaml: 'Copy as YAML',
  revealToEdit: 'Reveal the value to edit it.',
  useKubectl: 'Edit this object with kubectl. To change its stored bytes, view it as Hex.',

  schemasAction: 'Protobuf schemas…',
  schemasTitle: 'Protobuf schemas',
  schemasIntro:
    'Values below these prefixes are shown and edited as JSON. The longest prefix applies.',
  files: 'Files',
  addFiles: 'Add files…',
  filesHint: 'Add or drop .proto files together with their imports, or a descriptor set.',
  removeFile: 'Remove {name}',
  fileTooLarge: '{name} is larger than {max}.',
  prefixes: 'Prefixes',
  addPrefix: 'Add prefix',
  prefix: 'Prefix',
  everyKey: 'All keys',
  type: 'Message type',
  chooseType: 'Choose a message type',
  removePrefix: 'Remove the prefix {prefix}',
  incomplete: 'Choose a message type for every prefix.',
  save: 'Save',
  saved: 'Saved the protobuf schemas.',

  encryptionAction: 'Decrypt Kubernetes values…',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  noSchema: '没有 schema 的二进制值',
  assignType: '使用 .proto 文件…',
  editSchemas: 'Schema…',
  keys: '解密…',
  loadKeys: '加载 EncryptionConfiguration…',
  decodeBase64: '解码 base64',
  copyJson: '复制为 JSON',
  copyYaml: '复制为 YAML',
  revealToEdit: '请先显示该值，再进行编辑。',
  useKubectl: '请使用 kubectl 编辑此对象。如需修改存储的字节，请以十六进制显示。',

  schemasAction: '管理 Protobuf schema…',
  schemasTitle: '管理 Protobuf schema',
  schemasIntro: '这些前缀下的值将以 JSON 显示和编辑。以最长的前缀为准。',
  files: '文件',
  addFiles: '添加文件…',
  filesHint: '添加或拖入 .proto 文件及其导入的文件，或一个描述符集。',
  removeFile: '移除 {name}',
  fileTooLarge: '{name} 超过 {max}。',
  prefixes: '前缀',
  addPrefix: '添加前缀',
  prefix: '前缀',
  everyKey: '所有键',
  type: '消息类型',
  chooseType: '选择消息类型',
  removePrefix: '移除前缀 {prefix}',
  incomplete: '请为每个前缀选择消息类型。',
  save: '保存',
  saved: '已保存 protobuf schema。',

  encryptionAction: '解密 Kubernetes 值…',
};

export const decoderMessages: Messages<typeof en> = { en, zh };

import type { Catalogue, Messages, Translation } from '../../../../lib/i18n/catalogue.ts';

/** Messages for decoded values, and for the dialogs that set up protobuf schemas and decryption keys. */
const en = {
  noSchema: 'Binary value without a schema',
  assignType: 'Use a .proto file…',
  editSchemas: 'Schemas…',
  keys: 'Keys…',
  loadKeys: 'Load EncryptionConfiguration…',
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
  encryptionTitle: 'Decrypt Kubernetes values',
  encryptionIntro:
    "Load the file that kube-apiserver's --encryption-provider-config names. Its keys stay in memory until you forget them or quit, and are never saved.",
  configuration: 'EncryptionConfiguration',
  configurationHint:
    'Paste the YAML or choose the file. aescbc, aesgcm and secretbox are supported.',
  chooseFile: 'Choose file…',
  loadedKeys: 'Loaded keys: {names}',
  forget: 'Forget keys',
  forgotten: 'Removed the decryption keys from memory.',
  load: 'Load keys',
  loaded: { one: 'Loaded 1 decryption key.', other: 'Loaded {n} decryption keys.' },
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  noSchema: '没有 schema 的二进制值',
  assignType: '使用 .proto 文件…',
  editSchemas: 'Schema…',
  keys: '密钥…',
  loadKeys: '加载 EncryptionConfiguration…',
  copyJson: '复制为 JSON',
  copyYaml: '复制为 YAML',
  revealToEdit: '请先显示该值，再进行编辑。',
  useKubectl: '请使用 kubectl 编辑此对象。如需修改存储的字节，请以十六进制显示。',

  schemasAction: 'Protobuf schema…',
  schemasTitle: 'Protobuf schema',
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
  encryptionTitle: '解密 Kubernetes 值',
  encryptionIntro:
    '加载 kube-apiserver 的 --encryption-provider-config 所指定的文件。密钥只保留在内存中，直到你清除密钥或退出，不会被保存。',
  configuration: 'EncryptionConfiguration',
  configurationHint: '粘贴 YAML 或选择文件。支持 aescbc、aesgcm 和 secretbox。',
  chooseFile: '选择文件…',
  loadedKeys: '已加载的密钥：{names}',
  forget: '清除密钥',
  forgotten: '已从内存中清除解密密钥。',
  load: '加载密钥',
  loaded: '已加载 {n} 个解密密钥。',
};

export const decoderMessages: Messages<typeof en> = { en, zh };

// Messages about decoding and decrypting Kubernetes objects.
import { defineMessages } from '#base/message.ts';

export const kubernetesCodecMessage = defineMessages('kubernetesCodec', {
  unknownKind: {
    en: 'Raftdeck has no schema for {path}, so its fields are shown by number',
    zh: 'Raftdeck 没有 {path} 的结构定义，因此按编号显示其字段',
  },
  unknownField: {
    en: '{path} is not in the schema that Raftdeck has for this kind',
    zh: '{path} 不在 Raftdeck 已知的该类型结构定义中',
  },
  damaged: { en: 'the stored bytes are damaged at {path}', zh: '存储的字节在 {path} 处已损坏' },
  notConfiguration: {
    en: 'the file is not a valid EncryptionConfiguration',
    zh: '该文件不是有效的 EncryptionConfiguration',
  },
  notConfigurationHint: {
    en: "Use the file that the API server's --encryption-provider-config flag names.",
    zh: '请使用 API 服务器的 --encryption-provider-config 参数所指定的文件。',
  },
  noKeys: {
    en: 'the EncryptionConfiguration has no aescbc, aesgcm or secretbox key',
    zh: 'EncryptionConfiguration 中没有 aescbc、aesgcm 或 secretbox 密钥',
  },
  noKeysHint: {
    en: 'If the cluster uses a KMS plugin, read its objects with kubectl.',
    zh: '如果集群使用 KMS 插件，请通过 kubectl 读取对象。',
  },
  badSecret: {
    en: 'the secret of the {provider} key "{keyName}" has {bytes} bytes',
    zh: '{provider} 密钥“{keyName}”的 secret 长度为 {bytes} 字节',
  },
  badSecretHint: {
    en: 'It must be {sizes} bytes in base64. Check that the file was copied completely.',
    zh: '它必须是 {sizes} 字节的 base64 编码。请检查文件是否复制完整。',
  },
  unsupportedProvider: {
    en: 'cannot decrypt a value of the {provider} provider',
    zh: '无法解密由 {provider} 提供程序加密的值',
  },
  unsupportedProviderHint: {
    en: 'Its key is not in the EncryptionConfiguration. Read the object with kubectl.',
    zh: '其密钥不在 EncryptionConfiguration 中。请通过 kubectl 读取该对象。',
  },
  missingKey: {
    en: 'the EncryptionConfiguration has no {provider} key named "{keyName}"',
    zh: 'EncryptionConfiguration 中没有名为“{keyName}”的 {provider} 密钥',
  },
  missingKeyHint: {
    en: 'If the keys were rotated, use the configuration from the time the value was written.',
    zh: '如果密钥已轮换，请使用写入该值时的配置。',
  },
  wrongKey: {
    en: 'the {provider} key "{keyName}" does not decrypt this value',
    zh: '{provider} 密钥“{keyName}”无法解密该值',
  },
  wrongKeyHint: {
    en: 'Check that the EncryptionConfiguration belongs to this cluster. If it does, the value is damaged.',
    zh: '请确认 EncryptionConfiguration 属于此集群。如果属于，则该值已损坏。',
  },
  wrongKeyOrMovedHint: {
    en: 'Check that the EncryptionConfiguration belongs to this cluster, and that the value was not copied from another etcd key.',
    zh: '请确认 EncryptionConfiguration 属于此集群，且该值不是从其他 etcd 键复制而来。',
  },
});

import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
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
  fileTooLarge: '{name} is larger than {max}.',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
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
  fileTooLarge: '{name} 超过 {max}。',
};

export const encryptionMessages: Messages<typeof en> = { en, zh };

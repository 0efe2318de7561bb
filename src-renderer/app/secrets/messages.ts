import type { Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages about how passwords and pasted keys are stored. */
const en = {
  title: 'Passwords and pasted keys',
  keep_keychain: 'In the keychain',
  keep_passphrase: 'With a passphrase',
  keep_memory: 'Keep until I quit',
  text_keychain: 'They are encrypted with the system keychain.',
  text_passphrase:
    'They are stored in an encrypted file. Raftdeck prompts for the passphrase at startup. A lost passphrase cannot be recovered.',
  text_memory: 'They are kept only in memory, so you must log in again after a restart.',
  text_open:
    'Until you choose, secrets saved by an earlier version stay in an unencrypted file. Use a passphrase to keep them across restarts.',
  checking: 'Checking the keychain…',
  noKeyring: 'No secure keyring is available on this desktop.',
  elsewhere:
    'They are in the keychain, which only the desktop app can open. Choosing an option here deletes them.',
  passphrase: 'Passphrase',
  errEmpty: 'Enter a passphrase.',
  use: 'Use this passphrase',
  using: 'Encrypting',
  askTitle: 'Where should passwords be kept?',
  askText:
    'Earlier versions stored passwords and pasted keys in an unencrypted file. They still work. Choose how to store them from now on.',
  later: 'Later',
  lockedTitle: 'Unlock passwords and keys',
  lockedText: 'Until they are unlocked, you must log in to each cluster manually.',
  unlock: 'Unlock',
  unlocking: 'Unlocking',
  wrong: 'Wrong passphrase.',
  forget: 'Delete all',
  forgetSure: 'Yes, delete permanently',
  forgetText:
    'If you lost the passphrase, delete all saved passwords and keys, then enter them again for each cluster.',
  loginTitle: 'Log in to {name}',
  loginText: 'The cluster rejected the password for {user}. It may have been changed.',
  loginMissingText: 'Enter the password for {user}.',
  loginNoUserText: 'This cluster has authentication enabled. Enter a user name and password.',
} as const;

const zh: Translation<typeof en> = {
  title: '密码和粘贴的密钥',
  keep_keychain: '保存在钥匙串',
  keep_passphrase: '用口令加密',
  keep_memory: '保留到退出',
  text_keychain: '由本机的钥匙串加密。',
  text_passphrase: '保存在只有口令才能打开的文件中。Raftdeck 启动时会询问口令；口令无法找回。',
  text_memory: '仅保存在内存中：重启后需要重新登录。',
  text_open:
    '在你选择之前，早期版本保存的密码和密钥仍留在未加密的文件中。使用口令可在重启后继续使用。',
  checking: '正在检查钥匙串…',
  noKeyring: '此桌面没有可以保护它们的密钥环。',
  elsewhere: '它们保存在桌面应用的钥匙串中，只能在那里打开。在此处选择会将其删除。',
  passphrase: '口令',
  errEmpty: '请填写口令。',
  use: '使用此口令',
  using: '正在加密',
  askTitle: '密码应保存在哪里？',
  askText: '早期版本把密码和粘贴的密钥写入了文件，但未加保护。它们仍然有效，请选择如何处理。',
  later: '以后再说',
  lockedTitle: '解锁密码和密钥',
  lockedText: '不解锁则需要逐个登录集群。',
  unlock: '解锁',
  unlocking: '正在解锁',
  wrong: '口令不正确。',
  forget: '全部删除',
  forgetSure: '确认永久删除',
  forgetText: '忘记口令了？全部删除后，各集群会重新询问密码。',
  loginTitle: '{name} 需要登录',
  loginText: '集群拒绝了 {user} 的密码，该密码可能已被更改。',
  loginMissingText: '请输入 {user} 的密码。',
  loginNoUserText: '此集群已启用身份验证。请输入用户名和密码。',
};

export const secretsMessages: Messages<typeof en> = { en, zh };

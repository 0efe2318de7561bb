import type { Messages } from '#lib/i18n/catalogue.ts';

const en = {
  password: 'Password',
  passwordAgain: 'Repeat the password',
  passwordShow: 'Show the password instead of repeating it',
  passphrase: 'Passphrase',
  passphraseAgain: 'Repeat the passphrase',
  passphraseShow: 'Show the passphrase instead of repeating it',
  missing: 'Type it again, to rule out a typo.',
  differs: 'The two entries do not match.',
} as const;

export const passwordMessages: Messages<typeof en> = {
  en,
  zh: {
    password: '密码',
    passwordAgain: '再次输入密码',
    passwordShow: '显示密码，无需再次输入',
    passphrase: '口令',
    passphraseAgain: '再次输入口令',
    passphraseShow: '显示口令，无需再次输入',
    missing: '请再输入一次，以免输错。',
    differs: '两次输入不一致。',
  },
};

import { expect, it } from 'vitest';
import { typedBytes } from '#lib/bytes.ts';
import { maskCredentials } from './mask-credentials.ts';

const shown = (key: string, text: string) =>
  maskCredentials(typedBytes(key), { kind: 'text', label: '', text }).text;

it.each([
  ['/app/DB_PASSWORD', 'hunter2'],
  ['/secrets/mail', 'hunter2'],
  ['/app/apiKey', 'hunter2'],
  ['/app/db', '{"user": "shop", "password": "hunter2"}'],
  ['/app/url', 'redis://:hunter2@cache:6379'],
  ['/app/tls', '-----BEGIN EC PRIVATE KEY----- MHc'],
  ['/app/env', 'DB_HOST=db DB_PASS=hunter2'],
  ['/app/STRIPE_KEY', 'hunter2'],
  ['/app/header', 'Bearer hunter2hunter2'],
  ['/app/stripe', `sk_live_${'x'.repeat(12)}`],
  ['/app/github', `ghp_${'x'.repeat(12)}`],
  ['/app/alerts', 'https://hooks.slack.com/services/T0/B0/x'],
  ['/app/nested', '{"config":"{\\"password\\":\\"hunter2\\"}"}'],
  ['/apisix/consumers/jack', '{"plugins":{"key-auth":{"key":"hunter2"}}}'],
])('masks %s = %s', (key, text) => expect(shown(key, text)).toBe(''));

it.each([
  ['/app/url', 'postgres://shop@db:5432/shop'],
  ['/cache/key', 'on'],
  ['/cache/bypass', 'Reset your password here'],
  ['/cache/rule', '{"bypass": true, "key": "path", "author": "tom"}'],
])('shows %s = %s', (key, text) => expect(shown(key, text)).toBe(text));

it('masks a value whose search excerpt has a credential beyond the preview', () => {
  const preview = { kind: 'text', label: '', text: 'name: shop' } as const;
  const kindWith = (after: string) =>
    maskCredentials(typedBytes('/app'), preview, { before: 'host: ', match: 'db1', after }).kind;
  expect(kindWith(' password: hunter2')).toBe('masked');
  expect(kindWith(' port: 5432')).toBe('text');
});

import { expect, it } from 'vitest';
import { isMaskedInLists, plainPreview } from './preview.ts';

const shown = (key: string, value: string | Buffer) =>
  plainPreview(Buffer.from(key), Buffer.from(value)).text;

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
  ['/app/escaped', String.raw`{"pa\u0073sword":"hunter2"}`],
  ['/app/php', String.raw`{"dsn":"mysql:\/\/shop:hunter2@db"}`],
  ['/app/long', `${'x'.repeat(130)} redis://shop:${'hunter2'.repeat(9)}@cache`],
  ['/配置中心/生产环境/订单服务/数据库密码', 'hunter2'],
  ['/設定/資料庫密碼', 'hunter2'],
  ['/配置/登录口令', 'hunter2'],
  ['/設定/API金鑰', 'hunter2'],
  ['/app/db', '{"用户":"shop","密码":"hunter2"}'],
  ['/app/db', String.raw`{"\u5bc6\u94a5":"hunter2"}`],
  ['/app/db', '訪問令牌（生產）：hunter2'],
  ['/app/db', 'password：hunter2'],
  ['/redis/auth', 'hunter2'],
  ['/redis.conf', 'port 6379\nrequirepass hunter2'],
  ['/app/run', '["server", "--auth", "hunter2"]'],
  ['/apisix/consumers/jack', '{"plugins":{"key-auth":{"key":"hunter2"}}}'],
])('masks %s = %s', (key, text) => expect(shown(key, text)).toBe(''));

it.each([
  ['/app/url', 'postgres://shop@db:5432/shop'],
  ['/cache/key', 'on'],
  ['/services/auth', '10.0.0.1:8080'],
  ['/services/1', '{"name": "auth", "next": "token-service"}'],
  ['/文案/提示', '请重置密码，时间：今天'],
  ['/cache/bypass', 'Reset your password here'],
  ['/cache/rule', '{"bypass": true, "key": "path", "author": "tom"}'],
])('shows %s = %s', (key, text) => expect(shown(key, text)).toBe(text));

it.each([
  [Buffer.from(String.raw`{"city": "\u5317\u4eac"}`), '{"city": "北京"}'],
  [Buffer.from(`["${'\\u5317'.repeat(900)}"]`), `["${'北'.repeat(158)}`],
  [Buffer.from('\ufeffhost=db1', 'utf16le'), 'host=db1'],
  [Buffer.from(String.raw`C:\new\u5317`), String.raw`C:\new\u5317`],
])('previews the readable text of case %#', (value, text) => expect(shown('/k', value)).toBe(text));

it.each([
  ['GBK', '636974793db1b1bea9'],
  ['Latin-1', '4772f6df65'],
  ['Windows-1251', 'cff0e8e2e5f2'],
  ['an IPv4 address', 'c0a8c8c9'],
])('does not guess a text for %s', (_, hex) => {
  const preview = plainPreview(Buffer.from('/k'), Buffer.from(hex, 'hex'));
  expect(preview).toEqual({ kind: 'binary', label: '', text: '' });
});

it('masks a credential in another encoding, or beside binary data', () => {
  expect(shown('/k', Buffer.from('\ufeffpassword=hunter2', 'utf16le'))).toBe('');
  expect(isMaskedInLists(Buffer.from('/k'), Buffer.from('password=Größe1', 'latin1'))).toBe(true);
  const isMasked = (value: string) => isMaskedInLists(Buffer.from('/k'), Buffer.from(value));
  expect(['\0password=hunter2', '\0host=db1'].map(isMasked)).toEqual([true, false]);
});

it('hides generated words, and the copy of a password that comes after the preview', () => {
  expect(shown('/k', 'POST /send/Xk29fjQ7pLm4')).toBe('POST /send/•••');
  expect(shown('/k', `${'a '.repeat(78)}Xk29fjQ7pLm4`)).toMatch(/a •••$/);
  expect(shown('/k', `run: a letmein\n${'n: 1\n'.repeat(99)}password: letmein`)).toMatch(
    /^run: a ••• n/,
  );
});

it('keeps a final line break, and joins other lines with a space', () => {
  const text = (value: string) => plainPreview(Buffer.from('/a'), Buffer.from(value)).text;
  expect(['on\n', 'on ', 'a\n  b\r\n'].map(text)).toEqual(['on\n', 'on ', 'a b\r\n']);
  expect(text(`${'x'.repeat(159)}\ny`)).toBe(`${'x'.repeat(159)} `);
});

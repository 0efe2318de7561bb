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
])('masks %s = %s', (key, text) => expect(shown(key, text)).toBe(''));

it.each([
  ['/app/url', 'postgres://shop@db:5432/shop'],
  ['/cache/key', 'on'],
  ['/cache/bypass', 'Reset your password here'],
])('shows %s = %s', (key, text) => expect(shown(key, text)).toBe(text));

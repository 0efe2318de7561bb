import { expect, test } from 'vitest';
import { weakTlsWarning } from './settings.ts';

const URL = 'postgres://me@db/keys';

test.each([
  ['?sslrootcert=ca.pem', {}],
  ['?sslcert=me.pem&sslkey=me.key', {}],
  ['?ssl=true', {}],
  ['', { PGSSLMODE: 'require' }],
])('warns that %j with %j does not verify the server', (query, env) => {
  expect(weakTlsWarning(URL + query, env)).toContain('sslmode=verify-full');
});

test.each([
  ['', {}],
  ['?sslrootcert=system', {}],
  ['?sslrootcert=ca.pem', { PGSSLMODE: 'verify-full' }],
  ['?sslrootcert=ca.pem&sslmode=verify-ca', {}],
  ['?ssl=true&sslmode=require', {}],
  ['?sslmode=require', { PGSSLMODE: 'require' }],
  ['', { PGSSLMODE: 'disable' }],
])('does not warn about %j with %j', (query, env) => {
  expect(weakTlsWarning(URL + query, env)).toBeUndefined();
});

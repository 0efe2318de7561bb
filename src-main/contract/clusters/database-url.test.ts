import { expect, test } from 'vitest';
import { parseDatabaseUrl, withPassword } from './database-url.ts';

test.each([
  ['postgres://me:s3cret@db.example:5432/keys', 'postgres://me@db.example:5432/keys', 's3cret'],
  [
    '  postgresql://me:a%23b%2F%25@db/keys?sslmode=require ',
    'postgresql://me@db/keys?sslmode=require',
    'a%23b%2F%25',
  ],
  [
    'postgres:///keys?host=/run/postgresql&password=x%26y',
    'postgres:///keys?host=%2Frun%2Fpostgresql',
    'x&y',
  ],
  ['POSTGRES://me@db/keys', 'postgres://me@db/keys', undefined],
])('keeps the password of %s apart', (text, url, password) => {
  const parsed = parseDatabaseUrl(text);
  expect(parsed).toEqual({ url, password });
  // The reassembled URL has the same database and password.
  expect(parsed && parseDatabaseUrl(withPassword(parsed))).toEqual(parsed);
});

test.each(['', 'localhost:5432', 'http://db/keys', 'postgres://me:a#b@db/keys', 'mysql://db'])(
  'takes %j for no database',
  (text) => {
    expect(parseDatabaseUrl(text)).toBeNull();
  },
);

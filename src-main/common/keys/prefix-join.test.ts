import { expect, test } from 'vitest';
import { findJoinWarning } from './prefix-join.ts';

test.each([
  ['', '/test', 'mylist/0', 'missing /testmylist/0'],
  ['', '/test', 'c /a b', 'missing /testb'],
  ['', '/test', '.env', 'missing /test.env'],
  ['/teleport/', '/custom', 'a', 'missing /customa'],
  ['app:', 'web', 'a', 'missing weba'],
  ['/应用/', '/副本', '_a', 'missing /副本_a'],
  ['', '/copy/', '/a', 'doubled /copy//a'],
  ['/app', '/new/', '-old /a', 'doubled /new//a'],
  ['com.a', 'com.b.', '.x', 'doubled com.b..x'],
  ['', '/copy', '/a', null],
  ['', 'APP_', 'HOST', null],
  ['/a/', '/b/', 'x /already-doubled', null],
  ['/a/', '/b', '/already-doubled', null],
  ['/a/', 'b:', 'x', null],
  ['/a/', '', 'x', null],
  ['/a/', '/renamed', '', null],
  ['/node', '/host', '1 /x', null],
])('replacing %j with %j before %j gives the warning %j', (from, to, names, expected) => {
  const results = names.split(' ').map((name) => Buffer.from(to + name));
  const warning = findJoinWarning({ from: Buffer.from(from), to: Buffer.from(to) }, results);
  expect(warning && `${warning.kind} ${warning.key}`).toBe(expected);
});

import { expect, it } from 'vitest';
import { KeyAccess } from '#common/users/key-access.ts';
import { RoleCheck } from './role-check.ts';

/** The user may read and write /a/, and may only write /w/. */
function check(...keys: string[]): RoleCheck {
  const range = (name: string) => ({
    key: Buffer.from(`/${name}/`),
    rangeEnd: Buffer.from(`/${name}0`),
  });
  const permissions = [
    { right: 'both' as const, ...range('a') },
    { right: 'write' as const, ...range('w') },
  ];
  const role = new RoleCheck(
    'ann',
    new KeyAccess({ name: 'ann', roles: [], isRoot: false, permissions }),
  );
  for (const key of keys) role.noteWrite(Buffer.from(key));
  return role;
}

it('accepts keys that the user may read and write', () => {
  expect(() => check('/a/1').finish()).not.toThrow();
});

it('refuses a key that the user may write but not read', () => {
  expect(() => check('/a/1', '/w/1').finish()).toThrow('ann may not change 1 key: /w/1');
});

it('counts all forbidden keys, but keeps and names only the first', () => {
  const role = check(...Array.from({ length: 201 }, (_, i) => `/b/${i}`));
  expect(role.verdict().forbidden?.keys).toHaveLength(200);
  expect(() => role.finish()).toThrow('201 keys: /b/0, /b/1, /b/2, /b/3, /b/4, …');
});

it('shortens a long key, and escapes its control characters', () => {
  expect(() => check(`\x1b${'x'.repeat(300)}`).finish()).toThrow(/key: \\x1bx{196}…$/);
});

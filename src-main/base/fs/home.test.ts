import { homedir } from 'node:os';
import { expect, it } from 'vitest';
import { expandHome } from './home.ts';

it('expands a leading tilde only if it is the entire first path segment', () => {
  expect(['~', '~/x.db', '~\\x.db'].map(expandHome)).toEqual(
    ['', '/x.db', '\\x.db'].map((rest) => homedir() + rest),
  );
  expect(['~x.db', '/a/~/b'].map(expandHome)).toEqual(['~x.db', '/a/~/b']);
});

import { homedir } from 'node:os';
import { expect, it } from 'vitest';
import { expandHome } from './home.ts';

it('expands only a tilde that stands for the home folder', () => {
  expect(['~', '~/x.db', '~\\x.db'].map(expandHome)).toEqual(
    ['', '/x.db', '\\x.db'].map((rest) => homedir() + rest),
  );
  expect(['~x.db', '/a/~/b'].map(expandHome)).toEqual(['~x.db', '/a/~/b']);
});

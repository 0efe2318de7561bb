import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { originOf, webAddress } from './origin.ts';

it.each([
  ['git@github.example:raft/deck.git', 'https://github.example/raft/deck'],
  ['ssh://git@github.example:2222/raft/deck', 'https://github.example/raft/deck'],
  ['https://me:secret@github.example/raft/deck.git/', 'https://github.example/raft/deck'],
  ['/srv/raftdeck', null],
  ['../raftdeck', null],
  ['C:\\raftdeck', null],
  ['', null],
])('%j is at %s', (remote, address) => {
  expect(webAddress(remote)).toBe(address);
});

it('a workflow knows its repository better than its checkout', () => {
  const env = { GITHUB_SERVER_URL: 'https://github.example', GITHUB_REPOSITORY: 'raft/deck' };
  expect(originOf(env, tmpdir())).toEqual({
    homepage: 'https://github.example/raft/deck',
    author: null,
  });
});

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { findNewer, releasesOf } from './new-version.ts';

/** Starts a local server that responds like GitHub. */
async function repositoryWith(newest: string | null): Promise<string> {
  const server = createServer((request, response) => {
    const location = newest === null ? '/releases' : `/releases/tag/${newest}`;
    response.writeHead(request.url === '/releases/latest' ? 302 : 404, { location }).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/releases/latest`;
}

it.each([
  ['v0.10.0', '0.10.0'],
  ['v0.9.0', null],
  ['v0.8.9', null],
  ['nightly', null],
  [null, null],
])('findNewer in 0.9.0, with the latest release %s, finds %s', async (newest, expected) => {
  const releases = await repositoryWith(newest);
  const found = await findNewer(releases, '0.9.0');
  expect(found).toEqual(expected === null ? null : { version: expected, url: releases });
});

it('releasesOf returns a URL only for a GitHub repository', () => {
  expect(releasesOf('https://github.com/raft/deck')).toBe(
    'https://github.com/raft/deck/releases/latest',
  );
  expect(releasesOf('https://git.example/raft/deck')).toBeNull();
  expect(releasesOf(undefined)).toBeNull();
});

import { linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { makeSocketFolder } from './fs/socket-folder.ts';
import { listenOn } from './listen.ts';

describe.skipIf(process.platform === 'win32')('a Unix socket', () => {
  const dir = makeSocketFolder('raftdeck-listen-');
  afterAll(() => rmSync(dir, { recursive: true }));

  async function listen(name: string) {
    const server = createServer((socket) => socket.destroy());
    onTestFinished(() => void server.close());
    await listenOn(server, {
      host: '',
      port: 0,
      path: join(dir, name),
      flag: '--listen-peer-urls',
    });
    return server;
  }

  test('is replaced only if no process listens on it', async () => {
    const first = await listen('live');
    await expect(listen('live')).rejects.toMatchObject({
      message: `peer socket ${join(dir, 'live')} is in use`,
      hint: expect.stringContaining('--listen-peer-urls'),
    });
    // The second name survives the close, as the socket of a killed process does.
    linkSync(join(dir, 'live'), join(dir, 'stale'));
    first.close();
    expect((await listen('stale')).listening).toBe(true);
  });

  test('never replaces another file', async () => {
    writeFileSync(join(dir, 'notes'), 'kept');
    await expect(listen('notes')).rejects.toThrow('a file that is not a socket');
    expect(readFileSync(join(dir, 'notes'), 'utf8')).toBe('kept');
  });

  test('needs a short path in an existing folder', async () => {
    await expect(listen('s'.repeat(110))).rejects.toThrow('the path is longer than');
    await expect(listen('missing/s')).rejects.toThrow('missing does not exist');
  });
});

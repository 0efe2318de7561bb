// @module-tag integration
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { type App, createApp } from '#services/app/app.ts';
import { readAddress } from './address.ts';
import { runningAddress } from './browser-address.ts';
import { clientOf, connectToApp } from './client.ts';
import { newAddress, writeAddress } from './own-address.ts';
import { ControlServer } from './server.ts';

async function folder(name = 'data'): Promise<string> {
  const parent = await mkdtemp(join(tmpdir(), 'raftdeck-control-'));
  onTestFinished(() => rm(parent, { recursive: true, force: true }));
  return join(parent, name);
}

async function openApp(dataDir: string): Promise<{ app: App; control: ControlServer }> {
  const app = await createApp({ dataDir, hostKind: 'browser', logger: silentLogger });
  onTestFinished(() => app.close());
  const control = await ControlServer.open(app, dataDir, silentLogger);
  if (control === null) throw new Error('it does not listen');
  return { app, control };
}

describe('the control server', () => {
  it('serves calls and streams through an owner-only address file', async () => {
    const dataDir = await folder();
    const { control } = await openApp(dataDir);
    const client = await connectToApp(dataDir);
    expect(await client?.call('app.info', {})).toMatchObject({ dataDir, host: 'browser' });
    await expect(client?.call('clusters.start', { clusterId: 'nope' })).rejects.toMatchObject({
      code: 'NotFound',
      message: 'there is no cluster nope',
    });
    const lists: unknown[] = [];
    const taken = await client?.follow('clusters.follow', {}, (list) => lists.push(list) > 0);
    expect(taken).toBe(true);
    expect(lists).toEqual([[]]);
    const file = await stat(join(dataDir, 'control.json'));
    expect(file.mode & 0o077).toBe(0);
    await control.close();
    expect(readAddress(dataDir)).toBeNull();
  });

  it('reports the browser address of the app, if it has one', async () => {
    const dataDir = await folder();
    const { app, control } = await openApp(dataDir);
    expect(await runningAddress(dataDir)).toBeNull();
    await control.close();
    const address = { url: 'http://127.0.0.1:1/', urlToOpen: 'http://127.0.0.1:1/?token=x' };
    const other = await ControlServer.open(app, dataDir, silentLogger, () => address);
    expect(await runningAddress(dataDir)).toEqual(address);
    await other?.close();
    expect(await runningAddress(dataDir)).toBeNull();
  });

  it('has a starting app wait for a command that holds the folder, but not for another app', async () => {
    const options = { dataDir: await folder(), logger: silentLogger };
    const command = await createApp({ ...options, hostKind: 'cli' });
    const received: string[] = [];
    const onBusy = (message: string) => received.push(message) < 3;
    const browser = { ...options, hostKind: 'browser', onBusy } as const;
    await expect(createApp(browser)).rejects.toMatchObject({ code: 'DataDirBusy' });
    expect(received[0]).toMatch(/is in use by raftdeck.*, process \d+$/);
    const waiting = createApp({ ...browser, onBusy: () => true });
    await command.close();
    const app = await waiting;
    await expect(createApp(browser)).rejects.toMatchObject({ code: 'DataDirInUse' });
    await app.close();
  });

  it('rejects a client with a wrong token', async () => {
    const dataDir = await folder();
    const { control } = await openApp(dataDir);
    const address = readAddress(dataDir);
    if (address === null) throw new Error('no address');
    await writeAddress(dataDir, { ...address, token: `${address.token.slice(1)}x` });
    expect(await connectToApp(dataDir)).toBeNull();
    await control.close();
  });

  it('fails pending and later requests when it closes', async () => {
    const dataDir = await folder();
    const { control } = await openApp(dataDir);
    const client = await connectToApp(dataDir);
    const following = client?.follow('clusters.follow', {}, () => false);
    const fails = expect(following).rejects.toMatchObject({ code: 'Unavailable' });
    await control.close();
    await fails;
    await expect(client?.call('app.info', {})).rejects.toMatchObject({ code: 'Unavailable' });
  });

  it('ignores a stale or malformed address file, and replaces a stale one', async () => {
    const dataDir = await folder();
    await mkdir(dataDir);
    await writeFile(join(dataDir, 'raftdeck.json'), '{"raftdeck":1,"kind":"app"}');
    const address = await newAddress(dataDir);
    await writeFile(address.path, '');
    await writeAddress(dataDir, address);
    expect(await connectToApp(dataDir)).toBeNull();
    const { control } = await openApp(dataDir);
    expect(await connectToApp(dataDir)).not.toBeNull();
    await control.close();
    await writeFile(join(dataDir, 'control.json'), '{"version":1,');
    expect(readAddress(dataDir)).toBeNull();
    expect(readAddress(join(dataDir, 'raftdeck.json'))).toBeNull();
  });

  it('uses a shorter socket path if the path of the data folder is too long', async () => {
    const dataDir = await folder('d'.repeat(120));
    const { control } = await openApp(dataDir);
    const path = readAddress(dataDir)?.path ?? '';
    expect(path.length).toBeLessThan(104);
    expect(path).not.toContain(dataDir);
    expect(await connectToApp(dataDir)).not.toBeNull();
    await control.close();
    await expect(stat(path)).rejects.toThrow('ENOENT');
    expect(JSON.parse(await readFile(join(dataDir, 'raftdeck.json'), 'utf8')).kind).toBe('app');
  });

  it('has an in-process client that supports calls and streams', async () => {
    const { app, control } = await openApp(await folder());
    const client = clientOf(app);
    expect(await client.call('clusters.list', {})).toEqual([]);
    const failing = client.follow('clusters.follow', {}, () => {
      throw new Error('no room');
    });
    await expect(failing).rejects.toThrow('no room');
    client.close();
    await expect(client.call('clusters.list', {})).rejects.toThrow('exited');
    await control.close();
  });
});

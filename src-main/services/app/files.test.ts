import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import type { WorkspaceEntry } from '#contract/app/app.ts';
import { DEFAULT_SETTINGS } from '#contract/app/shared.ts';
import { SettingsService } from './settings.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-files-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

describe('SettingsService', () => {
  it('starts with the defaults and persists changes', async () => {
    const settings = await SettingsService.open(dir, silentLogger);
    expect(settings.get()).toEqual(DEFAULT_SETTINGS);
    await settings.set({ theme: 'dark', language: undefined });
    const again = await SettingsService.open(dir, silentLogger);
    expect(again.get()).toEqual({ ...DEFAULT_SETTINGS, theme: 'dark' });
  });

  it('hides values if an earlier release hid them in any cluster, until the user shows them', async () => {
    await writeFile(join(dir, 'settings.json'), '{"theme": "dark"}');
    const list = (clusterId: string, hidesValues: boolean) => ({
      clusterId,
      name: `raftdeck.keys-list.${clusterId}`,
      value: JSON.stringify({ kind: 'tree', hidesValues }),
    });
    const open = (...entries: WorkspaceEntry[]) => SettingsService.open(dir, silentLogger, entries);
    expect((await open(list('dev', false))).get().hideValues).toBe(false);
    const settings = await open(list('dev', false), list('prod', true));
    expect(settings.get()).toMatchObject({ theme: 'dark', hideValues: true });
    await settings.set({ hideValues: false });
    expect((await open(list('prod', true))).get().hideValues).toBe(false);
  });

  it('moves a broken file aside instead of failing or losing it', async () => {
    await writeFile(join(dir, 'settings.json'), '{"theme": "pink"');
    const settings = await SettingsService.open(dir, silentLogger);
    expect(settings.get().theme).toBe('system');
    expect(await readFile(join(dir, 'settings.json.broken'), 'utf8')).toBe('{"theme": "pink"');
  });

  it('keeps an earlier broken file when another one is moved aside', async () => {
    await writeFile(join(dir, 'settings.json.broken'), 'first');
    await writeFile(join(dir, 'settings.json'), 'second');
    await SettingsService.open(dir, silentLogger);
    expect(await readFile(join(dir, 'settings.json.broken.1'), 'utf8')).toBe('first');
  });

  it('keeps concurrent changes of different settings', async () => {
    const settings = await SettingsService.open(dir, silentLogger);
    await Promise.all([settings.set({ theme: 'dark' }), settings.set({ language: 'zh' })]);
    const reopened = await SettingsService.open(dir, silentLogger);
    expect(reopened.get()).toMatchObject({ theme: 'dark', language: 'zh' });
  });

  it('keeps the last of concurrent writes', async () => {
    const settings = await SettingsService.open(dir, silentLogger);
    await Promise.all([settings.set({ theme: 'dark' }), settings.set({ theme: 'light' })]);
    expect((await SettingsService.open(dir, silentLogger)).get().theme).toBe('light');
    expect(await readdir(dir)).toEqual(['settings.json']);
  });

  it('names the file that it cannot write, and keeps the old settings', async () => {
    const settings = await SettingsService.open(dir, silentLogger);
    await rm(dir, { recursive: true });
    await expect(settings.set({ theme: 'dark' })).rejects.toMatchObject({
      code: 'DataDir',
      message: expect.stringContaining('settings.json'),
    });
    expect(settings.get().theme).toBe('system');
  });
});

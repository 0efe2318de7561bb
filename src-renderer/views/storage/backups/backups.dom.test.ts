import { expect, it } from 'vitest';
import { SnapshotRun } from '#components/snapshots/snapshot-run.svelte.ts';
import type { AppInfo } from '#contract/app/app.ts';
import { clusterList, fakeApp, renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { BACKUP } from '../testing/states.ts';
import BackupsSection from './BackupsSection.svelte';
import RestoreInPlaceDialog from './RestoreInPlaceDialog.svelte';

function show(isProgramStable: boolean, refusal = '') {
  const fake = new FakeClient();
  const state = { last: null, failure: null, isMissing: false, folder: '/backups' };
  fake.answer('backups.status', () => ({
    ...state,
    program: ['/usr/bin/raftdeck'],
    isProgramStable,
  }));
  const props = {
    cluster: summary(),
    client: fake.client,
    snapshot: new SnapshotRun(fake.client, 'c1'),
    command: () => null,
    refusal,
    onrestore: () => {},
  };
  const info = { platform: 'linux', dataDir: '/data' } as AppInfo;
  return { ...renderInApp(BackupsSection, props, fakeApp({ info })), fake };
}

it('shows no schedule if the command line has no permanent path', async () => {
  const { view, find, click } = show(false);
  await click('backup-open-schedule');
  expect((await find('backup-no-schedule')).textContent).toContain('temporary location');
  expect(view.querySelector('[data-testid="backup-schedule"]')).toBeNull();
});

it('replaces the schedule with the reason if cron would misread the folder', async () => {
  const { find, type, click } = show(true);
  await click('backup-open-schedule');
  await find('backup-schedule');
  await type('backup-folder', '/a\\%b');
  expect((await find('backup-no-schedule')).textContent).toContain('special characters');
});

it('backs up to the folder of the schedule, and shows why that failed', async () => {
  const { fake, find, type, click } = show(true);
  await click('backup-open-schedule');
  await type('backup-folder', '/mnt/safe');
  await click('backup-now');
  expect(fake.lastCall('backups.run').input).toMatchObject({ folder: '/mnt/safe' });
  fake.lastCall('backups.run').reject(new Error('disk full'));
  expect((await find('backup-error')).textContent).toContain('disk full');
});

it('makes no backup for a user who may not save a snapshot', async () => {
  const { find } = show(true, 'Only root can do this.');
  await settled();
  const button = await find('backup-now');
  expect([button.getAttribute('aria-disabled'), button.title]).toEqual([
    'true',
    'Only root can do this.',
  ]);
});

it('backs up from the dialog, which then closes', async () => {
  const { fake, view, click } = show(true);
  await click('backup-open-schedule');
  await click('backup-dialog-now');
  expect(fake.lastCall('backups.run').input).toMatchObject({ folder: '/backups' });
  expect(view.querySelector('[data-testid=schedule-dialog]')).toBeNull();
});

it('withdraws the commands of the previous file, and names the cluster of another one', async () => {
  const fake = new FakeClient();
  fake.answer('backups.inspect', ({ path }) => ({ ...BACKUP, backupOf: path.slice(1, -3) }));
  const [cluster, shop] = [summary({ id: 'dev' }), summary({ id: 'shop', name: 'shop' })];
  const props = { client: fake.client, cluster, proposed: '/dev.db', onclose: () => {} };
  const app = fakeApp({ clusters: clusterList([cluster, shop]) });
  const { view, find, type, click } = renderInApp(RestoreInPlaceDialog, props, app);
  expect((await find('backup-restore')).textContent).toContain('/dev.db');
  expect(view.querySelector('[data-testid=backup-origin]')).toBeNull();
  await type('backup-file', '/shop.db');
  expect(view.textContent).not.toMatch(/dev\.db|Every page/);
  await click('backup-read');
  expect((await find('backup-origin')).textContent).toContain('a backup of shop, not of dev');
  expect((await find('backup-restore')).textContent).toContain('/shop.db');
});

import { expect, it } from 'vitest';
import type { ContractClient } from '#api/client.ts';
import type { AppInfo } from '#contract/app/app.ts';
import { fakeApp, renderInApp } from '#testing/app.ts';
import { summary } from '#testing/fake-client.ts';
import ScheduleCommands from './ScheduleCommands.svelte';

function show(isProgramStable: boolean) {
  const state = { last: null, failure: null, isMissing: false, folder: '/backups' };
  const props = {
    cluster: summary(),
    client: { call: () => Promise.reject(new Error('disk full')) } as unknown as ContractClient,
    status: { ...state, program: ['/usr/bin/raftdeck'], isProgramStable },
    onbackup: async () => {},
  };
  const info = { platform: 'linux', dataDir: '/data' } as AppInfo;
  return renderInApp(ScheduleCommands, props, fakeApp({ info }));
}

it('shows no schedule if the command line has no permanent path', async () => {
  const { view, find } = show(false);
  expect((await find('backup-no-schedule')).textContent).toContain('temporary location');
  expect(view.querySelector('[data-testid="backup-schedule-show"]')).toBeNull();
});

it('replaces the schedule with the reason if cron would misread the folder', async () => {
  const { find, type } = show(true);
  await find('backup-schedule-show');
  await type('backup-folder', '/a\\%b');
  expect((await find('backup-no-schedule')).textContent).toContain('special characters');
});

it('shows why a backup could not be started', async () => {
  const { find, click } = show(true);
  await click('backup-now');
  expect((await find('backup-error')).textContent).toContain('disk full');
});

import { afterEach, expect, test, vi } from 'vitest';
import { LaunchReporter } from '../desktop/launch-reports.ts';
import { busyNotifier } from './busy.ts';

const shown = vi.hoisted((): string[] => []);
vi.mock('electron', () => ({
  dialog: { showMessageBox: () => shown.push('message box') },
  Notification: class {
    show = () => shown.push('notification');
  },
}));

afterEach(() => void vi.unstubAllGlobals());

test.each([
  ['darwin', 'notification'],
  ['linux', 'message box'],
])('on %s, reports a busy data folder in one %s', (platform, expected) => {
  vi.stubGlobal('process', Object.create(process, { platform: { value: platform } }));
  const onBusy = busyNotifier(new LaunchReporter('unused', undefined));
  expect([onBusy('in use'), onBusy('in use')]).toEqual([true, true]);
  expect(shown.splice(0)).toEqual([expected]);
});

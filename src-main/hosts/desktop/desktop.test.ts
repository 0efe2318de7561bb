import { describe, expect, it, vi } from 'vitest';
import type { AppCommand } from '#contract/app/app.ts';
import { APP_SHORTCUTS } from '#contract/app/shared.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { appMenu, type MenuItem, toAccelerator, trayMenu } from './menus.ts';
import { nativeMessages } from './messages.ts';
import { PageRecovery } from './page-recovery.ts';
import { placeWindow } from './window-state.ts';

const screen = { x: 0, y: 25, width: 1920, height: 1055 };
const second = { x: 1920, y: 0, width: 1280, height: 720 };
const saved = { x: 100, y: 100, width: 1000, height: 700, isMaximized: false };

describe('the window position', () => {
  it('is restored on either screen', () => {
    expect(placeWindow(saved, [screen])).toEqual(saved);
    const beside = { ...saved, x: 2000, y: 10, isMaximized: true };
    expect(placeWindow(beside, [screen, second])).toEqual(beside);
  });

  it('is centred on the first start, and if the saved position is off screen', () => {
    const middle = { width: 1280, height: 832, isMaximized: false };
    expect(placeWindow(null, [screen])).toEqual(middle);
    expect(placeWindow(null, [])).toEqual(middle);
    const gone = placeWindow({ ...saved, x: 2000 }, [screen]);
    expect(gone).toEqual({ width: 1000, height: 700, isMaximized: false });
    expect(placeWindow({ ...saved, y: 2000 }, [screen])).not.toHaveProperty('x');
    expect(placeWindow({ ...saved, y: -300 }, [screen])).not.toHaveProperty('x');
  });

  it('is moved and shrunk to fit a smaller screen', () => {
    const wide = { ...saved, x: 1900, y: 300, width: 1800, height: 1000 };
    expect(placeWindow(wide, [second])).toMatchObject({ x: 1920, y: 0, width: 1280, height: 720 });
    expect(placeWindow({ ...saved, width: 1, x: 10 }, [screen])).not.toHaveProperty('x');
  });
});

function flat(items: readonly MenuItem[]): MenuItem[] {
  return items.flatMap((item) => [item, ...flat(item.submenu ?? [])]);
}

describe('the native menu', () => {
  const en = nativeMessages('system', 'de-DE');
  const zh = nativeMessages('zh', 'en-US');

  it.each([true, false])(
    'offers the commands of the UI with the same shortcuts (mac: %s)',
    (isMac) => {
      const sent: AppCommand[] = [];
      const openManual = vi.fn();
      const menu = appMenu({
        messages: en,
        isMac,
        isPackaged: true,
        openManual,
        openDocs: () => {},
        command: (command) => sent.push(command),
      });
      const items = flat(menu);
      for (const item of items) if (item.label !== en.etcdDocs) item.click?.();
      expect(sent.map((command) => command.name).sort()).toEqual([
        ...[
          'about',
          'addCluster',
          'diagnostics',
          'find',
          'openSnapshot',
          'palette',
          'settings',
          'shortcuts',
        ],
      ]);
      const accelerators = items.flatMap((item) => item.accelerator ?? []);
      expect(accelerators.sort()).toEqual(Object.values(APP_SHORTCUTS).map(toAccelerator).sort());
      expect(accelerators).toContain('CmdOrCtrl+K');
      // The renderer handles these shortcuts itself.
      for (const item of items) if (item.accelerator) expect(item.registerAccelerator).toBe(false);
      expect(items.filter((item) => item.role === 'quit')).toHaveLength(1);
      expect(openManual).toHaveBeenCalledOnce();
      // This role closes the window on Ctrl+W, which quits except on macOS.
      expect(items.some((item) => item.role === 'close')).toBe(isMac);
      expect(items.some((item) => item.role === 'toggleDevTools')).toBe(false);
    },
  );

  it('uses the language of the app', () => {
    const actions = { command: () => {}, openManual: () => {}, openDocs: () => {} };
    const options = { isMac: false, isPackaged: false, ...actions };
    const labels = flat(appMenu({ ...options, messages: zh })).map((item) => item.label ?? '');
    expect(labels).toContain('命令面板…');
    for (const label of labels) expect(label).toMatch(/^$|[\u4e00-\u9fff]/);
    expect(nativeMessages('system', 'zh-CN')).toBe(zh);
    expect(nativeMessages('en', 'zh-CN')).toBe(en);
    expect(Object.keys(zh).sort()).toEqual(Object.keys(en).sort());
  });

  it('names the cause in the tray, also for a remote cluster', () => {
    const title = clustersMessage('pastedPemLost');
    const labels = (messages: typeof en) => {
      const ignore = () => {};
      const findings = [{ id: 'slow-disk', severity: 'warning', member: 'n2', title } as const];
      const menu = trayMenu({
        messages,
        clusters: [
          {
            id: 'far',
            name: 'far',
            kind: 'remote',
            engine: null,
            health: 'degraded',
            readOnly: false,
            findings,
          },
        ],
        show: ignore,
        showCluster: ignore,
        start: ignore,
        stop: ignore,
        quit: ignore,
      });
      return flat(menu).map(({ label }) => label);
    };
    expect(labels(en)).toContain(`far: ${title.text} (n2)`);
    expect(labels(en)).not.toContain(en.stop);
    expect(labels(zh)).toContain(`far: ${clustersMessage.templates[title.ref.id]?.zh}（n2）`);
  });

  it('lists local clusters in the tray with Start and Stop', () => {
    const kind = 'local' as const;
    const cluster = {
      id: 'dev',
      name: 'dev',
      kind,
      engine: null,
      health: 'healthy' as const,
      readOnly: false,
    };
    const done: string[] = [];
    const note = (word: string) => (id?: string) => void done.push(`${word} ${id ?? ''}`.trim());
    const menu = trayMenu({
      messages: en,
      clusters: [
        cluster,
        { ...cluster, id: 'old', name: 'old', health: 'stopped' },
        { ...cluster, id: 'kept', name: 'kept', readOnly: true },
        { ...cluster, id: 'far', name: 'far', kind: 'remote' },
      ],
      show: note('show'),
      showCluster: note('see'),
      quit: note('quit'),
      start: note('start'),
      stop: note('stop'),
    });
    const items = flat(menu);
    expect(items.map((item) => item.label)).toEqual(
      expect.arrayContaining(['dev: healthy', 'old: stopped', 'kept: healthy']),
    );
    expect(items.some((item) => item.label?.startsWith('far'))).toBe(false);
    for (const item of items) if (item.enabled !== false) item.click?.();
    expect(done).toEqual([
      'show',
      'see dev',
      'stop dev',
      'see old',
      'start old',
      'see kept',
      'quit',
    ]);
  });
});

it('a crashed renderer is reloaded three times within a minute, then the user is prompted', () => {
  const recovery = new PageRecovery();
  expect(recovery.next('clean-exit', 0)).toBe('nothing');
  expect([1, 2, 3, 4].map((atMs) => recovery.next('crashed', atMs))).toEqual([
    ...['reload', 'reload', 'reload', 'ask'],
  ]);
  expect(recovery.next('oom', 60_003)).toBe('reload');
});

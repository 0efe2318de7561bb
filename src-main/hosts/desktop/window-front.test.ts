import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { packageRoot } from '#services/app/package-root.ts';
import { type FrontWindow, GROUND, WindowFront } from './window-front.ts';

/** A fake window that records its calls. */
class Window extends EventEmitter implements FrontWindow {
  readonly done: string[] = [];
  readonly webContents = new EventEmitter();
  isMinimized = () => this.done.at(-1) === 'minimize';
  restore = () => void this.done.push('restore');
  maximize = () => void this.done.push('maximize');
  show = () => void this.done.push('show');
  hide = () => void this.done.push('hide');
  isFullScreen = () => this.done.at(-1) === 'fill';
  setFullScreen = (isFull: boolean) => void this.done.push(isFull ? 'fill' : 'leave');
  focus = () => void this.done.push('focus');
}

function setUp(isMaximized = false, platform: NodeJS.Platform = 'linux') {
  const window = new Window();
  const clock = new FakeClock();
  return {
    window,
    front: new WindowFront(window, isMaximized, clock, platform),
    late: () => clock.advance(60_000),
  };
}

it('the window is shown only after its first paint, and is maximized before it is shown', () => {
  const { window, front, late } = setUp(true);
  front.show();
  expect(window.done).toEqual([]);
  window.emit('ready-to-show');
  expect(window.done).toEqual(['maximize', 'show', 'focus']);
  window.done.push('minimize');
  front.show();
  late();
  expect(window.done.slice(4)).toEqual(['restore', 'show', 'focus']);
});

it('a window that has painted stays hidden until the app is ready to show it', () => {
  const { window, front, late } = setUp(true);
  window.emit('ready-to-show');
  late();
  expect(window.done).toEqual([]);
  front.show();
  expect(window.done).toEqual(['maximize', 'show', 'focus']);
});

it('a window that never paints is shown after a timeout, unless it was closed', () => {
  const open = setUp();
  open.front.show();
  open.late();
  open.window.emit('ready-to-show');
  expect(open.window.done).toEqual(['show', 'focus']);
  const closed = setUp();
  closed.front.show();
  closed.window.emit('closed');
  closed.late();
  expect(closed.window.done).toEqual([]);
});

it.each([
  ['linux', ['show', 'focus']],
  ['darwin', []],
  ['win32', []],
] as const)('on %s, a page that has loaded without painting causes %j', (platform, calls) => {
  const { window, front } = setUp(false, platform);
  front.show();
  window.webContents.emit('did-finish-load');
  expect(window.done).toEqual(calls);
  window.emit('ready-to-show');
  expect(window.done).toEqual(['show', 'focus']);
});

it('a full-screen window leaves full screen before it is hidden', () => {
  const { window, front } = setUp();
  front.hide();
  window.setFullScreen(true);
  front.hide();
  expect(window.done).toEqual(['hide', 'fill', 'leave']);
  window.emit('leave-full-screen');
  expect(window.done.at(-1)).toBe('hide');
});

it('the window background matches the background colours of the UI', () => {
  const tokens = join(packageRoot(), 'src-renderer', 'styles', 'tokens.css');
  const grounds = readFileSync(tokens, 'utf8').match(/(?<=--bg-0: )#\w+/g);
  expect(grounds).toEqual([GROUND.light, GROUND.dark]);
});

/** Keeps a transient state of the UI on screen, so that a test does not race the task or timer that would end it. */
import { decode } from '@msgpack/msgpack';
import { type Page, test } from '@playwright/test';
import type { ClientFrame, ServerFrame } from '#contract/wire.ts';

/** Every toast is shown for longer than this. */
const LONG_TIMER_MS = 5_000;

/**
 * Delays the responses to a call or stream until the returned function is called. With `isLast`, only those after the
 * first stream item that matches are delayed. Takes effect with the next reload.
 */
export async function holdBack<Item>(
  page: Page,
  name: string,
  isLast?: (item: Item) => boolean,
): Promise<() => void> {
  test.skip(test.info().project.name.startsWith('electron'), 'responses are held back on a socket');
  const waiting = new Set<number>();
  const held: (() => void)[] = [];
  let isHolding = isLast === undefined;
  let isOver = false;
  await page.routeWebSocket(/\/ws$/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((message) => {
      const frame = decode(message as Buffer) as ClientFrame;
      if ('name' in frame && frame.name === name) waiting.add(frame.id);
      server.send(message);
    });
    server.onMessage((message) => {
      const frame = decode(message as Buffer) as ServerFrame;
      const isWanted = waiting.has(frame.id) && !isOver;
      if (isWanted && isHolding) held.push(() => socket.send(message));
      else socket.send(message);
      if (isWanted && frame.t === 'items')
        isHolding ||= frame.items.some((item) => isLast?.(item as Item));
    });
  });
  return () => {
    isOver = true;
    for (const send of held) send();
  };
}

/**
 * Keeps each toast until it is closed or replaced, by never firing a long timer. Lasts until the next reload.
 * Pausing `page.clock` would also stop the short timers on which lists and editors depend.
 */
export async function keepToasts(page: Page): Promise<void> {
  await page.evaluate((longMs) => {
    const start = window.setTimeout.bind(window);
    const setTimeout = (run: TimerHandler, ms = 0, ...rest: unknown[]) =>
      ms < longMs ? start(run, ms, ...rest) : 0;
    Object.assign(window, { setTimeout });
  }, LONG_TIMER_MS);
}

import { expect, it, onTestFinished } from 'vitest';
import type { WatchEventView } from '#contract/watch/watch.ts';
import type { Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { eventPrinter } from './watch-events.ts';

it.each([
  [true, 'PUT /route (revision 7): status: 1 -> 0'],
  [false, 'PUT /route (revision 7)'],
])('--diff names the changed field only on a terminal (%s)', async (isTTY, heading) => {
  const wasTty = process.stdout.isTTY;
  onTestFinished(() => void Object.assign(process.stdout, { isTTY: wasTty }));
  process.stdout.isTTY = isTTY;
  const written: string[] = [];
  const output = { write: async (data) => written.push(String(data)) > 0 } as Output;
  const [prevValue, value] = ['{"id":7,"status":1}', '{"status":0,"id":7}'];
  const [key, before, after] = ['/route', prevValue, value].map((text) => Buffer.from(text));
  const event = { type: 'put', key, prevValue: before, value: after, modRevision: 7, version: 2 };
  const print = await eventPrinter({} as Target, { diff: true }, output, null);
  await print([{ ...event, createRevision: 2, lease: '0', receivedAtMs: 0 } as WatchEventView]);
  expect(written).toEqual([`${heading}\n-${prevValue}\n+${value}\n`]);
});

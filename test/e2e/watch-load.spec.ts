import { loadavg } from 'node:os';
import type { Page } from '@playwright/test';
import type { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { expect, goTo, ownApp, test } from './fixtures.ts';
import { FREEZE_MS, summarize, traceTasks } from './page-tasks.ts';

test.use({ firstRun: true });

/** For a longer run: `RAFTDECK_LOAD_SECONDS=60 npx playwright test … watch-load`. */
const SECONDS = Number(process.env.RAFTDECK_LOAD_SECONDS ?? 10);
const EVENTS_PER_SECOND = 5_000;
const EVENTS_PER_TXN = 100;
const KEYS = 2_000;
const VALUE_BYTES = 100;
/** The event buffer has a size limit, and rendering adds little to it. */
const MAX_HEAP_GROWTH_BYTES = 64 * 1024 * 1024;

/** Puts keys at a steady rate in batched transactions. Returns their number and the elapsed time. */
async function flood(client: TestClient, seconds: number): Promise<{ sent: number; ms: number }> {
  const started = performance.now();
  const total = seconds * EVENTS_PER_SECOND;
  let sent = 0;
  const under: Promise<unknown>[] = [];
  while (sent < total) {
    const due = Math.min(total, ((performance.now() - started) / 1_000) * EVENTS_PER_SECOND);
    while (sent < due) {
      const first = sent;
      const success = Array.from({ length: EVENTS_PER_TXN }, (_, i) => ({
        request: {
          $case: 'requestPut' as const,
          value: {
            key: Buffer.from(`/load/${String((first + i) % KEYS).padStart(5, '0')}`),
            value: Buffer.from(`${first + i} `.padEnd(VALUE_BYTES, 'x')),
          },
        },
      }));
      under.push(client.txn({ success }));
      sent += EVENTS_PER_TXN;
    }
    if (under.length > 20) await under.shift();
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  await Promise.all(under);
  return { sent, ms: performance.now() - started };
}

interface Measured {
  blocks: number[];
  frames: number;
  slowestFrameMs: number;
  wrong: string[];
}

/** Records the renderer's long tasks, frames and out-of-order rows. */
async function observe(page: Page): Promise<void> {
  await page.evaluate(() => {
    const measured: Measured = { blocks: [], frames: 0, slowestFrameMs: 0, wrong: [] };
    Object.assign(window, { measured });
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) measured.blocks.push(Math.round(entry.duration));
    }).observe({ type: 'longtask' });
    let last = performance.now();
    const frame = () => {
      const now = performance.now();
      measured.frames++;
      measured.slowestFrameMs = Math.max(measured.slowestFrameMs, now - last);
      last = now;
      requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
    setInterval(() => {
      const rows = [...document.querySelectorAll<HTMLElement>('[data-testid=watch-event]')].map(
        (row) => ({
          seq: Number(row.dataset.seq),
          top: Number(/(-?[\d.]+)px/.exec(row.parentElement?.style.transform ?? '')?.[1]),
          value: Number(
            /(\d+) x+\s*$/.exec(
              row.querySelector('[data-testid=watch-change]')?.textContent ?? '',
            )?.[1],
          ),
        }),
      );
      rows.sort((a, b) => a.top - b.top);
      for (const [i, row] of rows.entries()) {
        const before = rows[i - 1];
        if (before === undefined) continue;
        // Values number the puts, so consecutive rows must have consecutive values.
        if (row.seq !== before.seq + 1 || row.value !== before.value + 1) {
          measured.wrong.push(`${before.seq}:${before.value} ${row.seq}:${row.value}`);
        }
      }
    }, 500);
  });
}

const heap = async (page: Page): Promise<number> => {
  const session = await page.context().newCDPSession(page);
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize } = await session.send('Runtime.getHeapUsage');
  await session.detach();
  return usedSize;
};

test.describe(`${EVENTS_PER_SECOND} events a second for ${SECONDS} s`, () => {
  test('are shown in order, with bounded memory and without freezing the UI', {
    tag: [inFull.tag, ownApp.tag],
  }, async ({ page, target: { client } }) => {
    test.setTimeout(120_000 + SECONDS * 3_000);
    await goTo(page, 'watch');
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/load/');
    await page.getByTestId('watch-key').press('Enter');
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    await flood(client, 1);
    const before = await heap(page);
    await observe(page);
    let [sent, ms] = [0, 0];
    const tasks = await traceTasks(page, async () => {
      ({ sent, ms } = await flood(client, SECONDS));
    });
    const received = (await page.getByTestId('watch-say').textContent()) ?? '';
    const kept = page.getByTestId('watch-count');
    const total = sent + EVENTS_PER_SECOND;
    await expect(kept).toHaveText(`${Math.min(total, 50_000).toLocaleString('en-US')} events`);
    if (total > 50_000) {
      const dropped = (total - 50_000).toLocaleString('en-US');
      // On a busy machine the last events are still in flight, but all must arrive.
      await expect(page.getByTestId('watch-dropped')).toHaveText(
        `${dropped} older events were discarded.`,
        {
          timeout: 20_000 + SECONDS * 1_000,
        },
      );
    }
    const measured = await page.evaluate(
      () => (window as unknown as { measured: Measured }).measured,
    );
    const after = await heap(page);
    const mib = (bytes: number) => (bytes / 1024 / 1024).toFixed(1);
    console.log(
      [
        `${Math.round((sent / ms) * 1_000)} events/s for ${(ms / 1_000).toFixed(1)} s`,
        `view says "${received}"`,
        `${tasks.length} tasks, wall time: ${summarize(tasks.map(({ wallMs }) => wallMs))}`,
        `CPU time: ${summarize(tasks.map(({ cpuMs }) => cpuMs))}`,
        `long tasks observed: ${measured.blocks.length}`,
        `frames ${measured.frames}, slowest ${Math.round(measured.slowestFrameMs)} ms`,
        `heap ${mib(before)} to ${mib(after)} MiB, load ${loadavg()[0]?.toFixed(1)}`,
      ].join('\n  '),
    );
    expect(measured.wrong).toEqual([]);
    expect(after - before).toBeLessThan(MAX_HEAP_GROWTH_BYTES);
    expect(tasks.filter(({ cpuMs }) => cpuMs >= FREEZE_MS)).toEqual([]);
  });
});

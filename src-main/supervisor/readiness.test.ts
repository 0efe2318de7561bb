import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { until } from '#base/testing/wait.ts';
import { whenListening } from './readiness.ts';
import { tempDir } from './testing/fixtures.ts';

async function startWaiting() {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const [file, clock, onListening] = [join(await tempDir(), 'listening'), new FakeClock(), vi.fn()];
  onTestFinished(whenListening(port, clock, onListening, file));
  await nextTick();
  return { server, file, clock, onListening };
}

it('waits for the report of a node without dialling its port', async () => {
  const { server, file, clock, onListening } = await startWaiting();
  server.close();
  expect(onListening).not.toHaveBeenCalled();
  writeFileSync(file, '');
  await clock.advance(100);
  await nextTick();
  expect(onListening).toHaveBeenCalledOnce();
});

it('probes the port of a node whose report is overdue', async () => {
  const { clock, onListening } = await startWaiting();
  await until('the node counts as listening', async () => {
    await clock.advance(5_000);
    return onListening.mock.calls.length > 0;
  });
  expect(onListening).toHaveBeenCalledOnce();
});

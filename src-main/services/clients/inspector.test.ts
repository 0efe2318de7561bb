import { expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { ClientsResponse, RequestsResponse } from '#proto/raftdeck/recorder.ts';
import { ClientDirectory } from './directory.ts';
import { ClientInspector } from './inspector.ts';

it("keeps reading a node's recording while the search for a client's process is slow", async () => {
  const learn = vi.spyOn(ClientDirectory.prototype, 'learn').mockReturnValue(new Promise(() => {}));
  onTestFinished(() => learn.mockRestore());
  const clock = new FakeClock();
  const recordedRequests = vi.fn(async () => RequestsResponse.create());
  const inspector = new ClientInspector({
    etcd: { recordedRequests, clients: async () => ClientsResponse.create() } as never,
    monitor: {
      isSurveyed: () => true,
      overview: () => ({ nodes: [{ name: 'n1' }] }),
      urlOf: () => 'unix://n1',
      follow: () => ({ dispose: () => {} }),
    } as never,
    isLocal: true,
    clock,
    wallClockMs: () => clock.nowMs(),
  });

  inspector.follow(true, { push: () => {} } as never);
  for (let second = 0; second < 10; second++) {
    clock.advance(1_000);
    await new Promise(setImmediate);
  }
  inspector.dispose();
  expect(recordedRequests.mock.calls.length).toBeGreaterThan(3);
});

import { expect } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { Engine } from '../support/cluster.ts';
import { compatSuite } from './support/compat.ts';
import { type GrpcClients, WatchCall, withClients } from './support/grpc.ts';
import { mask } from './support/mask.ts';
import { bytes, prefix } from './support/ops.ts';

/** etcd adds up to 10% of jitter. */
const INTERVAL_MS = 200;

compatSuite(
  'progress notifications',
  ['--experimental-watch-progress-notify-interval', `${INTERVAL_MS}ms`],
  (compat) => {
    compat('are sent only to watchers that requested them, with the current revision', (target) =>
      withClients(target, async (clients) => {
        const base = await clients.revision();
        return mask(await notifications(clients, base, target.engine), base);
      }),
    );
  },
);

async function notifications(clients: GrpcClients, base: number, kind: Engine) {
  const watch = new WatchCall(clients);
  const key = bytes('pn/a');
  watch.create({ key, watchId: 1, progressNotify: true });
  watch.create({ key, watchId: 2 });
  watch.create({ key, watchId: 3, progressNotify: true, startRevision: base + 50 });
  watch.create({ ...prefix('pn/'), watchId: 4, progressNotify: true, filters: [0] });
  await watch.responses(4);
  const revision = (await clients.set('pn/other', '1')).header?.revision as number;
  const notified = (id: number, at: number) =>
    watch.received.filter(
      ({ watchId, created, events, header }) =>
        watchId === id && !created && events.length === 0 && header?.revision === at,
    );
  await until('two notifications for each watcher', () =>
    [1, 4].every((id) => notified(id, revision).length >= 2),
  );
  const next = (await clients.set('pn/a', '2')).header?.revision as number;
  await until('a notification with the next revision', () =>
    [1, 4].every((id) => notified(id, next).length >= 1),
  );
  watch.close();

  // The event comes before the progress that covers it.
  const first = watch.received.filter(({ watchId }) => watchId === 1);
  const event = first.findIndex(({ events }) => events.length > 0);
  expect(event).toBeGreaterThan(0);
  expect(first.indexOf(notified(1, next)[0] as never)).toBeGreaterThan(event);
  // No notification goes to a watcher that did not request it, or that starts at a future revision (since etcd 3.5.8).
  const silent = kind === 'raftdeck' ? [2, 3] : [2];
  const notifications = watch.received.filter(
    ({ watchId, created }) => silent.includes(watchId) && !created,
  );
  expect(notifications.map(({ watchId, events }) => [watchId, events.length])).toEqual([[2, 1]]);
  return [notified(1, revision)[0], notified(4, next)[0]];
}

import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from './app-state.svelte.ts';
import { expectedView, rememberView } from './expected-view.ts';
import { fakeHost } from './testing/host.ts';

const LAST = { clusterId: 'prod', view: 'leases' };
const clustersOf = (...ids: string[]) => ids.map((id) => summary({ id, name: id }));

/** Starts the shell at an address, in a browser that has last shown `LAST`. */
function start(hash: string) {
  const fake = new FakeClient();
  const host = fakeHost(hash);
  rememberView(LAST, host.localStorage);
  const app = new AppState(fake.client, host, null);
  app.followOverview();
  const list = (...ids: string[]) => {
    fake.lastStream('clusters.follow').push(clustersOf(...ids));
    app.followOverview();
  };
  const overviews = () => fake.streams.filter(({ name }) => name === 'cluster.overview');
  return { app, host, list, overviews };
}

test.each([
  ['', LAST],
  ['#/', LAST],
  ['#/c/dev/keys?key=/a', { clusterId: 'dev', view: 'keys' }],
  ['#/add', null],
])('predicts the first view of the address "%s"', (hash, expected) => {
  expect(expectedView(hash, start(hash).host.localStorage)).toEqual(expected);
});

test('requests the last cluster before the list has arrived, and only once', () => {
  const { app, list, overviews } = start('');
  expect(overviews()).toMatchObject([{ input: { clusterId: 'prod' } }]);
  list('dev', 'prod');
  app.router.toView('prod', 'leases');
  app.followOverview();
  expect(overviews()).toMatchObject([{ closed: false }]);
});

test("leaves the expected cluster if the workspace's last route names another", () => {
  const { app, list, overviews } = start('');
  list('dev', 'prod');
  app.router.toView('dev', 'keys');
  app.followOverview();
  expect(overviews()).toMatchObject([
    { closed: true },
    { input: { clusterId: 'dev' }, closed: false },
  ]);
});

test('requests the expected cluster again if it was created after the first request', () => {
  const { list, overviews } = start('#/c/prod/keys');
  overviews()[0]?.end(new ContractCallError('NotFound', 'no such cluster'));
  list('prod');
  expect(overviews()).toHaveLength(2);
});

test('forgets the view of a cluster that has been removed', () => {
  const { app, host, list } = start('#/c/dev/keys');
  list('dev');
  app.rememberView();
  expect(expectedView('', host.localStorage)).toEqual({ clusterId: 'dev', view: 'keys' });
  list();
  app.rememberView();
  expect(expectedView('', host.localStorage)).toBeNull();
});

import { expect, test, vi } from 'vitest';
import { fakeApp, renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import Overview from './index.svelte';

test('offers to edit the connection of a remote cluster that is unreachable', async () => {
  const cluster = summary({ kind: 'remote', health: 'unreachable' });
  const editConnection = vi.fn();
  const props = { cluster, client: new FakeClient().client, overview: null, params: {} };
  const { click } = renderInApp(Overview, props, fakeApp({ cluster, editConnection }));
  await click('edit-connection');
  expect(editConnection.mock.calls).toEqual([[cluster.id]]);
});

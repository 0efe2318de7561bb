import { flushSync } from 'svelte';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { undoAction } from '#lib/undo-edit.ts';
import { clusterList, fakeApp, renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import Skeleton from '../Skeleton.svelte';

function offerUndo(shown: ClusterSummary | null = summary()) {
  const fake = new FakeClient();
  const { app } = renderInApp(Skeleton, {}, fakeApp({ cluster: shown }));
  const edit = { key: utf8Encode('/config/a'), undoId: 'e1' };
  app.toasts.done('Deleted.', undoAction(app, fake.client, summary(), edit));
  const press = () => {
    flushSync();
    app.shortcuts.handle(new KeyboardEvent('keydown', { key: 'z', code: 'KeyZ', ctrlKey: true }));
    return fake.streams.filter(({ name }) => name === 'keys.bulkUndo').length;
  };
  return { app, press };
}

test('Ctrl Z runs the undo of the toast once', () => {
  const { app, press } = offerUndo();
  expect([press(), press(), app.toasts.current]).toEqual([1, 1, null]);
});

test.each([
  ['another cluster', summary({ id: 'staging' })],
  ['no cluster', null],
])('Ctrl Z is neither offered nor run while %s is shown', (_, shown) => {
  const { app, press } = offerUndo(shown);
  expect([press(), app.toasts.current?.text]).toEqual([0, 'Deleted.']);
  expect(document.querySelector('[data-testid=toast]')?.textContent).not.toContain('Ctrl');
});

test('Ctrl Z does not run any other action of a toast', () => {
  const { app, press } = offerUndo();
  app.toasts.failed('Failed.', { label: 'Try again', run: () => expect.unreachable() });
  expect([press(), app.toasts.current?.text]).toEqual([0, 'Failed.']);
});

test("Ctrl Z is left to a text field, also in the editor's shadow root", () => {
  const { press } = offerUndo();
  const host = document.body.appendChild(document.createElement('div'));
  onTestFinished(() => host.remove());
  host.attachShadow({ mode: 'open' }).appendChild(document.createElement('input')).focus();
  expect(press()).toBe(0);
});

test.each([
  ['one key', false, 1, '/config/a in staging:'],
  ['several keys, of which one is skipped', true, 1, '/config/b in staging:'],
  ['several keys, of which two are skipped', true, 2, 'In staging:'],
])(
  'a failed undo of %s names its origin while another cluster is shown',
  (_, hasOtherKeys, conflicts, origin) => {
    const fake = new FakeClient();
    const staging = summary({ id: 'r-1', name: 'staging' });
    const clusters = clusterList([staging]);
    const { app } = renderInApp(Skeleton, {}, fakeApp({ clusters }));
    const edit = { key: utf8Encode('/config/a'), hasOtherKeys, undoId: 'e1' };
    undoAction(app, fake.client, staging, edit)?.run();
    const stream = fake.lastStream('keys.bulkUndo');
    const conflictSample = [{ key: utf8Encode('/config/b') }];
    stream.push({ changed: 0, conflicts, leaseEnded: 0, conflictSample });
    stream.end(null);
    flushSync();
    expect(document.querySelector('[data-testid=toast]')?.textContent).toContain(
      `${origin} Cannot undo`,
    );
  },
);

import { type Component, type ComponentProps, flushSync } from 'svelte';
import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type {
  ComparisonClaim,
  ComparisonTopic,
  VerdictMark,
} from '#contract/store-comparison/topics.ts';
import type { ViewParams } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import StoreComparisonView from './index.svelte';

const text = (en: string) => ({ en, zh: en });
const claim = (mark: VerdictMark, verdict: string): ComparisonClaim => ({
  ...text(`The full text of ${verdict}.`),
  verdict: { ...text(verdict), mark },
  sources: [],
});
const TOPIC: ComparisonTopic = {
  id: 'watch',
  title: text('Watches'),
  summary: text('-'),
  rows: ['missed', 'reconnect'].map((id) => ({
    id,
    label: text(id),
    etcd: claim('yes', 'always'),
    zookeeper: claim('partly', 'sometimes'),
    consul: claim('no', 'never'),
  })),
};

function open(params: ViewParams) {
  const fake = new FakeClient();
  const routed: Component<ComponentProps<typeof StoreComparisonView>> = (anchor, props) => {
    setViewScope({ params, setRouteParams: () => {}, keep: (_, make) => make() });
    return StoreComparisonView(anchor, props);
  };
  const page = renderInApp(routed, { cluster: null, overview: null, client: fake.client, params });
  fake.lastCall('storeComparison.topics').resolve([TOPIC]);
  return { fake, page };
}

function press(key: string): void {
  const event = new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true });
  document.activeElement?.dispatchEvent(event);
  flushSync();
}

test('names each mark for screen readers, and hides the full text until the row is open', async () => {
  const { page } = open({});
  const row = await page.find('note-watch-missed');
  const marks = [...row.querySelectorAll('[role="cell"] [role="img"]')];
  expect(marks.map((mark) => mark.getAttribute('aria-label'))).toEqual(['Yes', 'Partly', 'No']);
  expect(page.view.textContent).not.toContain('The full text');
  row.querySelector('button')?.click();
  expect((await page.find('claim-consul')).textContent).toContain('The full text of never.');
});

test('moves between rows with the arrow keys, and opens and closes them in place', async () => {
  const { page } = open({});
  (await page.find('note-watch-missed')).querySelector('button')?.focus();
  for (const key of ['ArrowDown', 'ArrowDown', 'ArrowRight']) press(key);
  const title = await page.find('note-title');
  expect(title.textContent).toBe('reconnect');

  (await page.find('own-note')).focus();
  press('Escape');
  expect([document.activeElement, title.getAttribute('aria-expanded')]).toEqual([title, 'true']);
  press('Escape');
  expect(title.getAttribute('aria-expanded')).toBe('false');
});

test('reports a failure to load the personal notes, instead of an empty list', async () => {
  const { fake, page } = open({ page: 'table', show: 'own' });
  fake.lastStream('storeComparison.followNotes').end(new ContractCallError('Unavailable', 'lost'));
  const failure = await page.find('stores-own-failed');
  expect(failure.textContent).toContain('Could not load your notes: lost.');

  failure.querySelector('button')?.click();
  fake.lastStream('storeComparison.followNotes').push([]);
  expect((await page.find('stores-no-own')).textContent).toContain(
    'You have not written any notes',
  );
});

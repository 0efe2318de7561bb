import { expect, test } from 'vitest';
import { renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { event, utf8 } from '../testing/bench.ts';
import EventCells from './EventCells.svelte';
import EventDetail from './EventDetail.svelte';
import type { LogEvent } from './event-log.ts';

const text = (value: string | null) => (value === null ? null : utf8(value));

test.each([
  ['/j/db-password', null, 'hunter2'],
  ['/j/db-password', 'hunter2', null],
  ['/j/db', 'password=hunter2', 'moved to the vault'],
  ['/j/db', null, String.raw`{"pa\u0073sword":"hunter2"}`],
  ['/j/db', null, `${'# comment\n'.repeat(300)}password=hunter2`],
])('Watch masks case %# of a credential until it is revealed', async (name, before, after) => {
  const fake = new FakeClient();
  fake.answer('values.settings', () => ({ assignments: [], decryptionKeys: [] }));
  const type = after === null ? 'delete' : 'put';
  const change = event(5, { name, type, prevValue: text(before), value: text(after) });
  const logged = { ...change, seq: 1, receivedAtMs: 0, isPast: false } as LogEvent;
  const props = { event: logged, client: fake.client, clusterId: 'c1' };

  const row = renderInApp(EventCells, { ...props, visible: [] });
  const detail = renderInApp(EventDetail, {
    ...props,
    clientSettings: summary(),
    onclose: () => {},
  });
  await detail.find('value-reveal');
  expect(row.view.innerHTML + detail.view.innerHTML).not.toContain('hunter2');
  await detail.click('value-reveal');
  await until(() => detail.view.textContent?.includes('hunter2'));
});

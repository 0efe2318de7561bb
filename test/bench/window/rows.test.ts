import { expect, test } from 'vitest';
import { LOOPBACK } from '../remote/links.ts';
import { Results } from '../report/table.ts';
import { type Action, selectWindow, tabulateWindow, windowMeasurement } from './rows.ts';

test('--only selects links and actions, and keeps the plain page', () => {
  expect(selectWindow(['leases', '100ms'], 5_000)).toMatchObject({
    actions: ['plain-click', 'plain-start', 'return-leases', 'visit-leases'],
    sizes: [5_000],
    links: [{ id: '100ms' }],
  });
});

test('rejects an unknown word, and a store that is too small for the actions', () => {
  expect(() => selectWindow(['20ms'], undefined)).toThrow('--only 20ms matches no action');
  expect(() => selectWindow([], 100)).toThrow('at least 2000');
});

test("divides the start by the plain page's start and an action by its click, and publishes no partial table", () => {
  const results = new Results();
  const times = { 'plain-click': 20, 'plain-start': 400, edit: 50, start: 1_200 };
  for (const [action, value] of Object.entries(times)) {
    results.add(windowMeasurement(action as Action, 5_000, LOOPBACK), 'raftdeck', { value });
  }
  const { name, rows } = tabulateWindow(
    results,
    selectWindow(['edit', 'start', 'loopback'], 5_000),
  );
  expect(rows.slice(2).map(([, cell]) => cell)).toEqual(['2.50x (50.0 ms)', '3.00x (1200 ms)']);
  expect(name).toBeUndefined();
});

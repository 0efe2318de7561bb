import { expect, test } from 'vitest';
import type { DatabaseSample } from '#contract/database/database.ts';
import { renderInApp } from '#testing/app.ts';
import PlotsSection from './PlotsSection.svelte';

const IDLE = { commits: 0, changes: 0, lostRaces: 0, commitMs: 0, waitMs: 0 };

test.each([
  ['n1', 'no commits'],
  ['silent', ''],
])('says that %s made no commits only if it has reported that', async (node, note) => {
  const samples: DatabaseSample[] = [{ atMs: 2_000, forMs: 2_000, work: { n1: IDLE } }];
  const { find } = renderInApp(PlotsSection, { samples, node });
  expect((await find('database-changes-note')).textContent).toBe(note);
  expect((await find('database-time-note')).textContent).toBe(note);
});

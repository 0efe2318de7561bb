import { expect, onTestFinished, test, vi } from 'vitest';
import { fakeApp, renderInApp, settled } from '#testing/app.ts';
import { entry, REPORT } from '../testing/states.ts';
import Treemap from './Treemap.svelte';

test('labels a folder whose tile is too narrow for a horizontal label', async () => {
  const width = vi.spyOn(HTMLElement.prototype, 'clientWidth', 'get').mockReturnValue(660);
  onTestFinished(() => width.mockRestore());
  const uploads = entry('/r/uploads/', 80, 0, [entry('/r/uploads/a/', 80)]);
  const children = [entry('/r/runs/', 920), uploads];
  const report = { ...REPORT, totals: entry('', 1_000), children };
  const props = { report, order: 'bytes' as const, heightPx: 380, onopen: () => {} };
  const { view } = renderInApp(Treemap, props, fakeApp());
  await settled();
  expect(view.querySelector('.upright')?.textContent).toMatch(/uploads\/.*80 B/s);
});

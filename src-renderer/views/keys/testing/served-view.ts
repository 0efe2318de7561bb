/** Mounts the Keys view on the real key services, for tests that judge the stored keys. */
import { flushSync } from 'svelte';
import { expect, onTestFinished, vi } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { PaletteAction } from '#lib/context.ts';
import type { ViewParams } from '#lib/view.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { summary } from '#testing/fake-client.ts';
import KeysView from '../index.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { MemoryCluster } from './memory-cluster.ts';

/** Each key has its name as its value. Resolves once the keys are listed and counted. */
export async function servedView(
  keys: readonly string[],
  params: ViewParams = {},
  change: Partial<ClusterSummary> = {},
) {
  // happy-dom has no popovers and no layout. Without a height, a list renders only its first rows.
  HTMLElement.prototype.showPopover = () => {};
  const height = vi.spyOn(HTMLElement.prototype, 'clientHeight', 'get').mockReturnValue(400);
  onTestFinished(() => {
    Reflect.deleteProperty(HTMLElement.prototype, 'showPopover');
    height.mockRestore();
  });
  const served = new MemoryCluster();
  served.serveLists();
  for (const key of keys) served.put(key, key);
  const providers = new Set<() => readonly PaletteAction[]>();
  const offer = (provider: () => readonly PaletteAction[]) => {
    providers.add(provider);
    return () => void providers.delete(provider);
  };
  const cluster = summary(change);
  const app = fakeApp({ cluster, offer, navigate: vi.fn(), goTo: vi.fn() });
  const kept = vi.spyOn(app, 'keep');
  const rendered = renderInApp(
    KeysView,
    { cluster, overview: null, client: served.client, params },
    app,
  );
  const model: KeysModel = kept.mock.results[0]?.value.model;
  const { results, pages } = model.browser;
  await expect.poll(() => pages.loaded && !pages.isCounting && !results.isPlanning).toBe(true);
  const { view } = rendered;
  return {
    ...rendered,
    served,
    model,
    palette: (): PaletteAction[] => [...providers].flatMap((provider) => provider()),
    /** Returns the ids of the items in the open menu. */
    menuIds: (): string[] =>
      [...view.querySelectorAll<HTMLElement>('[role=menuitem]')].map(
        ({ dataset }) => dataset.testid?.replace('menu-', '') ?? '',
      ),
    /** Right-clicks the row or the heading with this name. */
    rightClick: async (name: string): Promise<void> => {
      const row = await until(() => view.querySelector(`[role$=grid] [title="${name}"]`), name);
      flushSync(() =>
        row.dispatchEvent(new MouseEvent('contextmenu', { button: 2, bubbles: true })),
      );
    },
  };
}

/** Chooses to enter a lease ID. happy-dom does not implement :checked for options, which Svelte's binding reads. */
export function chooseTypedLease(select: HTMLElement): void {
  const option = select.querySelector('option[value=typed]');
  vi.spyOn(select, 'querySelector').mockReturnValueOnce(option);
  flushSync(() => select.dispatchEvent(new Event('change', { bubbles: true })));
}

/** Selects rows in the view, and checks which revisions reach the preview or the export. */

import { type Component, flushSync } from 'svelte';
import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type {
  ChangeKind,
  HistoryEntry,
  HistoryFilter,
  SelectedRevision,
} from '#contract/history/history.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { fakeApp, renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { bytesOf, nameOf } from '../folders.ts';
import HistoryView from '../index.svelte';

type Step = [ChangeKind, string];

const steps = (kind: ChangeKind, folder: string, length: number): Step[] =>
  Array.from({ length }, (_, i) => [kind, `${folder}${i}`]);
const range = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, i) => last - i);

interface Options {
  params?: ViewParams;
  cluster?: Partial<ClusterSummary>;
  /** The revisions up to this one are too expensive to replay for all keys, and their net changes lack `missed`. */
  net?: { upTo: number; missed: number[] };
  /** Reading the revisions up to this one fails. */
  failsAt?: number;
}

/** The cluster has one revision for each step, from revision 2 on. A page has 100 entries unless it asks for more. */
function open(history: Step[], { params = {}, cluster, net, failsAt = 0 }: Options = {}) {
  const fake = new FakeClient();
  const newest = history.length + 1;
  const all = history.map(([kind, key], i): HistoryEntry => {
    const counts = { created: 0, changed: 0, deleted: 0, [kind]: 1 };
    const changes = [{ key: bytesOf(key), kind, revision: i + 2 }];
    return { revision: i + 2, counts, changes, summary: null, atMs: null };
  });
  const read = (prefix: Uint8Array, onlyDeletions: boolean, after: number, upTo: number) =>
    all
      .filter(({ revision }) => after < revision && revision <= upTo)
      .filter(({ counts }) => !onlyDeletions || counts.deleted > 0)
      .filter(({ changes }) => changes.some(({ key }) => nameOf(key).startsWith(nameOf(prefix))))
      .reverse();
  const requestedEnds: number[] = [];
  const bounds = { newest, compactedAt: 0, isConfirmed: true };
  const netPage = (filter: HistoryFilter, upTo: number) => {
    const entries = read(filter.prefix, filter.onlyDeletions, 1, upTo)
      .filter(({ revision }) => !net?.missed.includes(revision))
      .map((entry) => ({ ...entry, isNet: true as const }));
    const refusal = { code: 'Expensive', message: 'too much' } as const;
    return { ...bounds, after: 1, upTo, entries, refusal };
  };
  fake.answer('history.page', ({ filter, after: wanted = 0, upTo = newest, limit = 100 }) => {
    requestedEnds.push(upTo);
    if (upTo <= failsAt) throw new ContractCallError('Unavailable', 'no leader');
    const cheap = filter.prefix.length === 0 ? (net?.upTo ?? 0) : 0;
    if (upTo <= cheap) return netPage(filter, upTo);
    const found = read(filter.prefix, filter.onlyDeletions, Math.max(wanted, cheap), upTo);
    const after = found[limit]?.revision ?? Math.max(1, wanted, cheap);
    const isBeforeExpensive = after === cheap || undefined;
    return { ...bounds, after, upTo, entries: found.slice(0, limit), isBeforeExpensive };
  });
  const scoped: Component<ViewProps> = (anchor, props) => {
    setViewScope({ params, setRouteParams: () => {}, keep: (_, make) => make() });
    return HistoryView(anchor, props);
  };
  const props = { cluster: summary(cluster), overview: null, client: fake.client, params };
  const app = fakeApp();
  Object.defineProperty(app, 'cluster', { value: props.cluster });
  const page = renderInApp(scoped, props, app);
  const allOf = (id: string) => [...page.view.querySelectorAll<HTMLElement>(`[data-testid=${id}]`)];
  const click = async (id: string, index: number, shiftKey = false) => {
    await until(() => allOf(id).length > index, id);
    allOf(id)[index]?.dispatchEvent(new MouseEvent('click', { bubbles: true, shiftKey }));
  };
  const revert = async () => {
    await until(() => allOf('history-revert').some((one) => !one.matches(DISABLED)), 'the button');
    expect(page.view.querySelectorAll('button.primary')).toHaveLength(1);
    await page.click('history-revert');
    const { selection } = fake.lastStream('history.revertCheck').input as {
      selection: SelectedRevision[];
    };
    return selection.map(({ revision }) => revision);
  };
  const press = (init: KeyboardEventInit) => {
    const event = new KeyboardEvent('keydown', { ...init, bubbles: true });
    flushSync(() => allOf('history-entries')[0]?.dispatchEvent(event));
  };
  const selectAll = async (meanwhile?: () => void) => {
    await page.find('history-entries');
    press({ key: 'a', ctrlKey: true });
    meanwhile?.();
  };
  return { ...page, fake, requestedEnds, allOf, clickAt: click, revert, press, selectAll };
}

const DISABLED = '[disabled], [aria-disabled=true]';

test('a folded row reverts its own changes, and names the unselected ones next to it', async () => {
  const page = open(
    [
      ['deleted', '/routes/retired'],
      ...steps('changed', '/routes/', 10),
      ...steps('created', '/routes/new', 5),
      ...steps('deleted', '/routes/', 30),
      ['changed', '/routes/40'],
    ],
    { params: { only: 'deletions' } },
  );
  await page.clickAt('history-entry', 0);
  expect(await page.revert()).toEqual(range(18, 47));
  expect((await page.find('revert-dialog')).textContent).toContain('Revert 30 revisions');
  const change = { key: bytesOf('/routes/40'), kind: 'deleted', revision: 48 } as const;
  const neighbours = [{ side: 'after', change, count: 5 } as const];
  page.fake.lastCall('history.otherKeys').resolve({ count: 0, isComplete: true, neighbours });
  expect((await page.find('revert-neighbours')).textContent).toMatch(
    /After.*Deleted.*routes\/40.*and at least 4 more/s,
  );
});

test('consecutive changes of one key share a row, which reverts exactly those', async () => {
  const beats = (length: number): Step[] => Array.from({ length }, () => ['changed', '/tso']);
  const page = open([
    ['created', '/tso'],
    ...beats(2),
    ['changed', '/a'],
    ...beats(40),
    ['deleted', '/tso'],
  ]);
  await page.clickAt('history-entry', 1);
  expect(
    page.allOf('history-entry').map(({ textContent }) => textContent.replace(/\s+/g, ' ')),
  ).toEqual(
    [
      'Deleted /tso 46',
      '/tso 40 changes, the last: 45',
      '/a 5',
      '/tso 4',
      '/tso 3',
      'Created /tso 2',
    ].map((text) => expect.stringContaining(text)),
  );
  expect(await page.revert()).toEqual(range(6, 45));
});

test('the changes of one key are counted and reverted beyond the first page', async () => {
  const beats = Array.from({ length: 700 }, (): Step => ['changed', '/hb']);
  const page = open([['created', '/hb'], ['created', '/other'], ...beats]);
  const rowText = () => page.allOf('history-entry')[0]?.textContent ?? '';
  await until(() => /at least \d+ changes/i.test(rowText()), 'a minimum');
  await page.clickAt('history-entry', 0);
  await until(() => rowText().includes('700 changes'), 'all changes');
  expect(rowText()).not.toMatch(/at least/i);
  expect(await page.revert()).toEqual(range(4, 703));
});

test('the history of one key is not folded', async () => {
  const page = open(
    Array.from({ length: 5 }, () => ['changed', '/tso']),
    { params: { key: '/tso' } },
  );
  await until(() => page.allOf('history-entry').length === 5, 'a row for each change');
});

test('the list continues before the restored changes if it could not read them all', async () => {
  const page = open(steps('deleted', '/app/dns/', 300), { failsAt: 101 });
  await page.selectAll();
  expect(await page.revert()).toEqual(range(102, 301));
  const preview = page.fake.lastStream('history.revertCheck');
  preview.push({ ...NO_COUNTS, writes: 200, sample: [], isDone: true } as never);
  preview.end(null);
  await page.click('revert-run');
  page.fake.lastStream('history.revert').push({ id: 'b1', changed: 0, conflicts: 0 } as never);
  page.requestedEnds.length = 0;
  await page.click('revert-leave');
  await until(() => page.requestedEnds.length > 0, 'the next page');
  expect(page.requestedEnds[0]).toBe(101);
});

test('a folded row stands for all its changes, although only the newest were listed', async () => {
  const page = open(steps('changed', '/app/dns/', 1_500));
  await page.clickAt('history-tick', 0);
  expect(await page.revert()).toEqual(range(2, 1_501));
});

test('a folded row gets the changes that the net changes missed, and the dialog warns', async () => {
  const history = [...steps('deleted', '/app/dns/', 30), ...steps('changed', '/beat', 3)];
  const page = open(history, {
    params: { only: 'deletions' },
    net: { upTo: 32, missed: [2, 3, 12, 31] },
  });
  await page.clickAt('history-entry', 0);
  expect(await page.revert()).toEqual(range(2, 31));
  await page.find('revert-net');
});

test('changes can be left out of an expanded row', async () => {
  const page = open(steps('changed', '/app/dns/', 20));
  await page.clickAt('history-entry', 0);
  await page.click('history-expand');
  await page.clickAt('history-tick', 2);
  expect(await page.revert()).toEqual(range(2, 21).toSpliced(1, 1));
});

test.each(['history-entry', 'history-tick'])('Shift on %s selects a range', async (id) => {
  const page = open(steps('changed', '/config/', 5));
  await page.clickAt(id, 1);
  await page.clickAt(id, 3, true);
  expect(await page.revert()).toEqual([5, 4, 3]);
});

test('another filter clears the selection', async () => {
  const page = open(steps('changed', '/config/', 5));
  await page.clickAt('history-tick', 1);
  await page.find('history-selection');
  await page.type('history-prefix', 'config');
  await until(() => page.allOf('history-tick').length > 0, 'the new list');
  expect(page.allOf('history-selection')).toEqual([]);
});

test('deleted Kubernetes objects have their own rows, and each is exported from before its deletion', async () => {
  const folder = '/registry/configmaps/shop/';
  const page = open([['changed', `${folder}19`], ...steps('deleted', folder, 20)], {
    cluster: { kubernetes: { prefixes: ['/registry/'] } },
  });
  await page.clickAt('history-entry', 0);
  expect(page.allOf('history-run')).toEqual([]);
  await page.clickAt('history-entry', 2, true);
  await page.find('history-selection');
  expect(page.view.querySelectorAll('button.primary')).toHaveLength(1);
  await page.click('manifests-open');
  await page.find('manifests-dialog');
  const keys = [19, 18, 17].map((i) => ({ key: bytesOf(`${folder}${i}`), revision: i + 2 }));
  expect(page.fake.lastStream('kubernetesStore.manifests').input).toMatchObject({
    scope: { keys },
  });
});

describe('Select all', () => {
  const cluster = { kubernetes: { prefixes: ['/registry/'] } };
  const params = { only: 'deletions' };
  const deletions = (count: number) => steps('deleted', '/registry/pods/shop/', count);
  const exportedBy = async (page: ReturnType<typeof open>) => {
    await page.click('manifests-open');
    await page.find('manifests-dialog');
    const { input } = page.fake.lastStream('kubernetesStore.manifests');
    return (input as { scope: { keys: unknown[] } }).scope.keys;
  };

  test('exports the deletions that were not loaded, also beyond a full list', async () => {
    const page = open(deletions(1_300), { cluster, params });
    await page.selectAll();
    expect(await exportedBy(page)).toHaveLength(1_300);
    expect([...page.allOf('history-omission'), ...page.allOf('manifests-omission')]).toEqual([]);
  });

  test('reverts the changes that were not loaded', async () => {
    const page = open([...steps('changed', '/a/', 150), ...steps('created', '/b/', 150)]);
    await page.selectAll();
    expect(await page.revert()).toEqual(range(2, 301));
  });

  test('reports how many changes it has if the older ones cannot be read', async () => {
    const page = open(deletions(300), { cluster, params, failsAt: 101 });
    await page.selectAll();
    const warning = /only 200 changes\. Older changes could not be read/;
    expect((await page.find('history-omission')).textContent).toMatch(warning);
    expect(await exportedBy(page)).toHaveLength(200);
    expect((await page.find('manifests-omission')).textContent).toMatch(warning);
    await page.click('history-revert');
    expect((await page.find('revert-omission')).textContent).toMatch(warning);
  });

  test('reports the newer changes of a list that starts in the past', async () => {
    const page = open(deletions(300), { cluster, params: { ...params, entry: '50' } });
    await page.selectAll();
    expect((await page.find('history-omission')).textContent).toContain('newer changes');
  });

  test('warns in the export that net changes may lack objects', async () => {
    const page = open(deletions(150), { cluster, params, net: { upTo: 40, missed: [7] } });
    await page.selectAll();
    expect(await exportedBy(page)).toHaveLength(149);
    await page.find('manifests-net');
  });

  test('selects nothing more after it has been cleared', async () => {
    const page = open(deletions(300), { cluster, params });
    await page.selectAll(() => {
      expect(page.allOf('history-selection')[0]?.textContent).toContain('Reading the rest');
      page.press({ key: 'Escape' });
    });
    await settled();
    expect(page.allOf('history-selection')).toEqual([]);
  });
});

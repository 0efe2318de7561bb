import { type Component, type ComponentProps, createRawSnippet, flushSync } from 'svelte';
import { fromStore, writable } from 'svelte/store';
import { afterEach, expect, test, vi } from 'vitest';
import { render } from '#testing/render.ts';
import { type Column, numeric } from './column.ts';
import Table from './Table.svelte';

interface Row {
  name: string;
  keys: number | null;
}
type Props = ComponentProps<typeof Table<Row>>;

const ROWS: Row[] = [
  { name: 'a1', keys: 1_234 },
  { name: 'a2', keys: 0 },
  { name: 'b1', keys: null },
];
const NAME: Column<Row> = { label: 'Name', kind: 'name', value: (row) => row.name };
const KEYS = numeric<Row>('Keys', (row) => row.keys);
const PROPS: Props = { label: 'Members', columns: [NAME, KEYS], rows: ROWS };
const RowTable: Component<Props> = Table;

const all = (within: Element, role: string) => [
  ...within.querySelectorAll<HTMLElement>(`[role="${role}"]`),
];
const texts = (view: Element) =>
  all(view, 'row').map((row) => [...row.children].map((cell) => cell.textContent.trim()).join('|'));
const bold = createRawSnippet((row: () => Row) => ({ render: () => `<b>${row().name[0]}</b>` }));

afterEach(() => void vi.restoreAllMocks());

test('formats numbers, distinguishes zero from unknown, and omits a false column', () => {
  const view = render(RowTable, { ...PROPS, columns: [NAME, false, KEYS] });
  expect(texts(view)).toEqual(['Name|Keys', 'a1|1,234', 'a2|0', 'b1|']);
  expect(all(view, 'table')[0]?.getAttribute('aria-label')).toBe('Members');
  expect(all(view, 'row')[1]?.textContent).toMatch(/a1\s+1,234/);
  expect(all(view, 'rowheader').map((cell) => cell.title)).toEqual(['a1', 'a2', 'b1']);
});

test('sorts by a heading, which keeps the focus, and moves the existing rows', () => {
  const isSorted = fromStore(writable(false));
  const onsort = () => (isSorted.current = true);
  const view = render(RowTable, {
    label: 'Members',
    key: (row) => row.name,
    get columns(): Column<Row>[] {
      return [{ ...NAME, sorted: isSorted.current ? 'descending' : null, onsort }];
    },
    get rows() {
      return isSorted.current ? ROWS.toReversed() : ROWS;
    },
  });
  const first = all(view, 'row')[1];
  const button = view.querySelector('button');
  button?.focus();
  button?.click();
  flushSync();
  expect(texts(view)).toEqual(['Name', 'b1', 'a2', 'a1']);
  expect(all(view, 'row')[3]).toBe(first);
  expect(all(view, 'columnheader')[0]?.getAttribute('aria-sort')).toBe('descending');
  expect(document.activeElement).toBe(button);
});

test.each([
  [499, ['Name', 'a1'], 'auto'],
  [500, ['Name|Keys', 'a1|1,234'], 'auto 80px'],
])('at %i px, has only the headings, cells and tracks that fit', (widthPx, lines, tracks) => {
  vi.spyOn(HTMLElement.prototype, 'clientWidth', 'get').mockReturnValue(widthPx);
  const columns = [NAME, { ...KEYS, width: '80px', hideBelow: 500 }];
  const view = render(RowTable, { ...PROPS, columns });
  expect(texts(view).slice(0, 2)).toEqual(lines);
  expect(all(view, 'table')[0]?.style.gridTemplateColumns).toBe(tracks);
});

test('lets a snippet cell cover its neighbour', () => {
  const columns: Column<Row>[] = [
    { cell: bold, span: (row) => (row.keys === null ? 2 : 1) },
    { ...KEYS, span: (row) => (row.keys === null ? 0 : 1) },
  ];
  const view = render(RowTable, { ...PROPS, columns, head: 'none' });
  expect(texts(view)).toEqual(['a|1,234', 'a|0', 'b']);
  expect(all(view, 'cell').at(-1)?.getAttribute('aria-colspan')).toBe('2');
});

test('passes classes and event handlers to the rows', () => {
  const open = vi.fn();
  const rowAttributes = ({ name }: Row) => ({
    class: { on: name === 'a2' },
    onclick: () => open(name),
  });
  render(RowTable, { ...PROPS, rowAttributes })
    .querySelector<HTMLElement>('.on')
    ?.click();
  expect(open.mock.calls).toEqual([['a2']]);
});

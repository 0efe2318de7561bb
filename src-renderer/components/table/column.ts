import type { Snippet } from 'svelte';
import type { ClassValue } from 'svelte/elements';

/** One column of a `Table`. Its content comes from either `value` or `cell`. */
export interface Column<Row> {
  /** Only a table without headings omits it. */
  label?: string;
  /** The heading's tooltip. */
  hint?: string;
  /**
   * A `name` identifies its row for screen readers. A `number` is aligned to the right, and `prose` wraps. An `inline`
   * cell puts its children side by side. So does `actions`, whose label only screen readers get.
   */
  kind?: 'name' | 'number' | 'prose' | 'inline' | 'actions';
  /** A CSS grid track, `auto` by default. The first and last columns include the gutter. */
  width?: string;
  /** Hides the column while the table is narrower than this, in pixels. */
  hideBelow?: number;
  /** Null and undefined leave the cell empty. */
  value?: (row: Row) => string | number | null | undefined;
  /** Formats a numeric `value`. The default adds thousands separators. */
  format?: (value: number) => string;
  cell?: Snippet<[row: Row, index: number]> | Snippet<[row: Row]>;
  /** Classes from base.css, such as `mono` or `t-warn`. */
  class?: string | ((row: Row) => ClassValue);
  /** The cell's tooltip. The default is the text of a `value` that may be truncated. */
  title?: (row: Row) => string | undefined;
  /** The number of columns that the cell covers. A covered cell returns 0. */
  span?: (row: Row) => number;
  /** The order of the rows, which the caller sorts. Null if they are sorted by another column. */
  sorted?: 'ascending' | 'descending' | null;
  onsort?: () => void;
  testid?: string;
}

/** `false` omits a column, as in `hasDetails && { … }`. */
export type Columns<Row> = readonly (Column<Row> | false)[];

/** Returns a `width` that takes `share` parts of the free space. */
export function grow(minPx: number, share = 1): string {
  return `minmax(${minPx}px, ${share}fr)`;
}

/** Returns a column of numbers. */
export function numeric<Row>(
  label: string,
  value: NoInfer<NonNullable<Column<Row>['value']>>,
  options: NoInfer<Column<Row>> = {},
): Column<Row> {
  return { label, kind: 'number', value, ...options };
}

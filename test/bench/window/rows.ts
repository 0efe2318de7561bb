/** The rows and columns of `--window`. */
import { LINKS, type Link, LOOPBACK } from '../remote/links.ts';
import { Cells } from '../report/cells.ts';
import type { Cell, PageTable } from '../report/publish.ts';
import type { Results } from '../report/table.ts';
import type { Measurement } from '../workloads.ts';

export const ACTIONS = {
  'plain-click': 'the plain page: a click',
  'plain-start': 'the plain page: its start',
  'key-click': 'open a key by click',
  'key-hover': 'open a key by click, after a hover',
  'key-arrow': 'open a key by arrow',
  edit: 'start editing',
  prefix: 'type a prefix, until its values are shown',
  'return-keys': 'return to Keys',
  'return-watch': 'return to Watch',
  'return-leases': 'return to Leases',
  'return-history': 'return to History',
  'return-storage': 'return to Storage',
  'key-first': 'open the first key',
  'visit-keys': 'first visit of Keys',
  'visit-watch': 'first visit of Watch',
  'visit-leases': 'first visit of Leases',
  'visit-history': 'first visit of History',
  'visit-storage': 'first visit of Storage',
  'visit-store-comparison': 'first visit of ZooKeeper, Consul',
  start: 'start, until Keys lists its rows',
} as const;

export type Action = keyof typeof ACTIONS;
const ACTION_NAMES = Object.keys(ACTIONS) as Action[];
const STORE_KEYS = [50_000, 1_000_000];
/** The actions need four folders of keys. */
const MIN_KEYS = 2_000;
const WINDOW_LINKS = [LOOPBACK, ...LINKS.filter(({ id }) => id === '100ms')];

export interface Selection {
  actions: Action[];
  /** The number of keys of each store. */
  sizes: number[];
  links: Link[];
}

/** Throws if a word of --only names neither a link nor an action. The plain page is always measured. */
export function selectWindow(only: readonly string[], keys: number | undefined): Selection {
  if (keys !== undefined && !(Number.isInteger(keys) && keys >= MIN_KEYS)) {
    throw new Error(`--window needs a whole number of --keys, and at least ${MIN_KEYS}`);
  }
  const links = WINDOW_LINKS.filter(({ id }) => only.includes(id));
  const words = only.filter((word) => !links.some(({ id }) => id === word));
  const unknown = words.find((word) => !ACTION_NAMES.some((action) => action.includes(word)));
  if (unknown !== undefined) throw new Error(`--only ${unknown} matches no action; see --help`);
  const isWanted = (action: Action) => words.length === 0 || words.some((w) => action.includes(w));
  return {
    actions: ACTION_NAMES.filter((action) => isPlain(action) || isWanted(action)),
    sizes: keys === undefined ? STORE_KEYS : [keys],
    links: links.length === 0 ? WINDOW_LINKS : links,
  };
}

export function isPlain(action: Action): boolean {
  return action.startsWith('plain');
}

export function windowMeasurement(action: Action, keys: number, link: Link): Measurement {
  return { id: `${action}-${keys}-${link.id}`, title: ACTIONS[action], unit: 'ms' };
}

/** Only the complete table of this build can be published. */
export function tabulateWindow(
  results: Results,
  { actions, sizes, links }: Selection,
  build = 'raftdeck',
): PageTable {
  const columns = links.flatMap((link) => sizes.map((keys) => ({ keys, link })));
  const cellOf = (action: Action, keys: number, link: Link): Cell => {
    const cells = (one: Action) => new Cells(results, windowMeasurement(one, keys, link).id);
    if (isPlain(action)) return cells(action).median();
    const time = cells(action).median(build);
    if (link !== LOOPBACK) return time;
    const plain = cells(action === 'start' ? 'plain-start' : 'plain-click');
    const ratio = cells(action).ratioTo(plain, build);
    return ratio && `${ratio} (${time})`;
  };
  const isAll = actions.length === ACTION_NAMES.length && columns.length === 4;
  return {
    ...(isAll && build === 'raftdeck' && { name: 'window' }),
    head: [
      'action',
      ...columns.map(({ keys, link }) => `${keys.toLocaleString('en-US')} keys, ${link.title}`),
    ],
    rows: actions.map((action) => [
      ACTIONS[action],
      ...columns.map(({ keys, link }) => cellOf(action, keys, link)),
    ]),
  };
}

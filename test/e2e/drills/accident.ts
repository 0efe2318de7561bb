/** Generates a drill from a seed: a team's keys, an accident amid routine changes to its folder, and how the operator searches. */
import { FastRandom } from '../../bench/measure/random.ts';

/** A null value deletes the key, or with `isPrefix` all keys that start with it. */
export interface Write {
  key: string;
  value: string | null;
  isPrefix?: true;
}

/** The writes of one revision. */
export type Request = Write[];

export const KINDS = [
  'deleted folder',
  'transaction',
  'move',
  'deleting script',
  'overwriting script',
  'repeated deploy',
  'repeated put',
  'deleting and overwriting script',
  'three changes',
  'deleting script between intended deletions',
  'deleting script in batches',
  'moving script in batches',
  'deleting script over two folders',
] as const;

/** Old keys precede the compaction. Recent ones are created some time before the accident, and new ones just before. */
type Age = 'old' | 'recent' | 'new';

export interface Drill {
  seed: number;
  kind: (typeof KINDS)[number];
  /** All keys of the drill contain this word. */
  team: string;
  keys: Record<Age, Write[]>;
  past: Request[];
  accident: Request[];
  /** The number of other clients' writes between two batches of the accident. */
  pause: number;
  /** The number of requests in a batch. */
  batchSize: number;
  /** Keys that were deleted on purpose just before and after the accident. */
  retired: string[];
  future: Request[];
  /** Like `pause`, around each routine change. It is 0 on a quiet store. */
  routinePause: number;
  search: { prefix: string; words: string; onlyDeletions: boolean; hidden: string[] };
  /** The operator reverts the first row of the accident, selects all its rows, or selects rows at random. */
  method: 'row' | 'rows' | 'random';
  /** The operator first looks at **Compare with now**, and returns. */
  comparesFirst: boolean;
}

export const HEARTBEATS = '/beats/';
export const ZONES = ['ap-zone', 'eu-zone', 'us-zone'];

export function generateDrill(seed: number): Drill {
  const random = new FastRandom(seed);
  const pick = <T>(...options: T[]): T => options[random.below(options.length)] as T;
  const kind = KINDS[seed % KINDS.length] as Drill['kind'];
  const separator = pick('/', '/', ':', '.');
  const team = `team${seed}x`;
  const folderOf = (...names: string[]) =>
    (separator === '/' ? '/' : '') + [team, ...names, ''].join(separator);
  const isScript = kind.includes('script');
  // A transaction has at most 128 operations.
  const size = isScript || kind === 'deleted folder' ? pick(24, 40, 170) : pick(4, 7, 20);
  const bystander = `${folderOf('billing')}currency`;
  const keys: Drill['keys'] = { old: [{ key: bystander, value: 'EUR' }], recent: [], new: [] };
  const ages = pick<Age[]>(['old'], ['recent'], ['new'], ['old', 'recent', 'new']);
  const zones = pick(['eu-zone'], ZONES, ZONES);
  const records = zones.flatMap((zone) => {
    const added = Array.from({ length: size }, (_, i) => ({
      key: `${folderOf('dns', zone)}host${i}`,
      value: `10.0.${random.below(250)}.${i}`,
    }));
    keys[pick(...ages)].push(...added);
    return added;
  });
  const routine = (name: string, others: readonly Write[]): Request[] => {
    const some = (most: number) =>
      Array.from({ length: random.below(most + 1) }, () => pick(...others).key);
    const added = some(5).map((key, i) => ({ key: `${key}${name}${i}`, value: name }));
    const edited = some(10).map((key, i) => ({ key, value: `${name} ${i}` }));
    const removed = some(2).map((key) => ({ key, value: null }));
    const order = pick(
      [removed, edited, added],
      [added, edited, removed],
      [edited, removed, added],
    );
    return order.flat().map((write) => [write]);
  };
  const isBetween = kind === 'deleting script between intended deletions';
  const retired = isBetween
    ? ['first', 'last'].map((name) => folderOf('dns', 'eu-zone') + name)
    : [];
  const groups = Array.from({ length: 6 }, (_, i) => `/groups-of-${team}/${i}`);
  const extra = kind === 'deleting script over two folders' ? groups : retired;
  keys.old.push(...extra.map((key) => ({ key, value: 'in use' })));
  const edits = (name: string): Request[] =>
    Array.from({ length: pick(1, 2, 3) }, (_, i) => [
      { key: `${folderOf('billing')}${name}${i}`, value: name },
    ]);
  const [retiresFirst = [], retiresLast = []] = retired.map(
    (key): Request => [{ key, value: null }],
  );
  const past = [
    ...routine('earlier', records),
    ...(isBetween ? [...edits('earliest'), retiresFirst, ...edits('earlier')] : []),
  ];
  const present = [...applyAll(records, past)]
    .map(([key, value]) => ({ key, value }))
    .filter(({ key }) => key.startsWith(folderOf('dns')));
  // Only the deletion of a folder takes all its keys. Any other accident leaves some, which can change later.
  const spared = kind === 'deleted folder' ? [] : present.filter((_, i) => i % 8 === 3);
  const victims = present.filter((one) => !spared.includes(one));
  const setAll = (value: string | null, some = victims): Write[] =>
    some.map(({ key }) => ({ key, value }));
  const oneByOne = (writes: Write[]): Request[] => writes.map((write) => [write]);
  const victim = pick(...victims.filter(({ key }) => key.includes('eu-zone')), ...victims).key;
  const retried = pick('broken', 'broken again');
  const moved = victims.map(({ key, value }) => ({ key: key.replace('-zone', '-zone2'), value }));
  const deletedFirst = pick(3, 8, victims.length >> 1);
  const batchSize = kind.endsWith('in batches') ? pick(5, 12, 20) : 1;
  const moves = victims.flatMap((_, i) =>
    i % batchSize > 0
      ? []
      : [moved, setAll(null)].flatMap((writes) => writes.slice(i, i + batchSize)),
  );
  const accidents: Record<Drill['kind'], Request[]> = {
    'deleted folder': [[{ key: folderOf('dns'), value: null, isPrefix: true }]],
    transaction: [setAll('broken')],
    move: [[...setAll(null), ...moved]],
    'deleting script': oneByOne(setAll(null)),
    'overwriting script': oneByOne(setAll('broken')),
    'repeated deploy': [setAll('broken'), setAll(retried)],
    'repeated put': ['broken', retried].map((value) => [{ key: victim, value }]),
    'deleting and overwriting script': oneByOne([
      ...setAll(null, victims.slice(0, deletedFirst)),
      ...setAll('broken', victims.slice(deletedFirst)),
    ]),
    'three changes': oneByOne(setAll(pick('broken', 'broken', null), victims.slice(-3))),
    'deleting script between intended deletions': oneByOne(setAll(null)),
    'deleting script in batches': oneByOne(setAll(null)),
    'moving script in batches': oneByOne(moves),
    'deleting script over two folders': oneByOne([
      ...groups.map((key) => ({ key, value: null })),
      ...setAll(null),
    ]),
  };
  const accident = accidents[kind];
  const again = pick<Request[]>(
    [],
    [[{ key: victim, value: 'broken' }]],
    [[{ key: victim, value: 'by hand' }]],
  );
  const later = routine('later', spared.length > 0 ? spared : victims.slice(0, 2));
  const prefix = pick('', '', folderOf(), folderOf('dns'), folderOf('dns', 'eu-zone'));
  const onlyDeletions = accident.flat().some(({ value }) => value === null) && pick(true, false);
  const hidden = pick([], [HEARTBEATS], [HEARTBEATS, folderOf('dns', 'us-zone')]);
  const isQuiet = prefix !== '' || onlyDeletions;
  const words = pick(isQuiet ? '' : team, `${team} eu-zone`);
  const narrow = { prefix, onlyDeletions, hidden, words };
  const isListed = accident.flat().some((write) => isShown(write, narrow));
  return {
    seed,
    kind,
    team,
    keys,
    past,
    accident,
    pause: isBetween ? 0 : pick(...pausesOf(kind)),
    batchSize: kind === 'moving script in batches' ? 2 * batchSize : batchSize,
    retired,
    future: [
      ...(isBetween ? [...edits('later'), retiresLast, ...edits('latest')] : []),
      ...again,
      ...later,
      [{ key: bystander, value: 'USD' }],
    ],
    routinePause: isBetween ? 0 : pick(0, 0, 60),
    search: isListed ? narrow : { prefix: '', onlyDeletions, hidden: [], words: team },
    method: pick('row', 'row', 'rows', 'rows', 'random'),
    comparesFirst: pick(true, false, false, false, false, false),
  };
}

/** Returns a drill whose script writes each of three keys 50 times, which is more often than net changes list. */
export function rewritingDrill(seed: number, deletesAfterwards = false): Drill {
  const drill = generateDrill(seed);
  const prefix = `/${drill.team}/`;
  const old = ['a', 'b', 'c'].map((name) => ({ key: prefix + name, value: 'good' }));
  const rounds = Array.from({ length: 50 }, (_, i) =>
    old.map(({ key }): Request => [{ key, value: `bad-${i + 1}` }]),
  );
  const deletions = old.map(({ key }): Request => [{ key, value: null }]);
  const created = [{ key: `${prefix}first`, value: 'junk' }];
  return {
    ...drill,
    kind: 'overwriting script',
    keys: { old, recent: [], new: [] },
    past: [],
    accident: deletesAfterwards ? [created, ...rounds.flat(), ...deletions] : rounds.flat(),
    pause: 1,
    batchSize: 1,
    retired: [],
    future: [],
    search: { prefix, words: '', onlyDeletions: false, hidden: [] },
  };
}

function pausesOf(kind: Drill['kind']): number[] {
  if (kind === 'deleting script in batches') return [8, 30, 100];
  return kind.includes('script') ? [0, 1, 3] : [0, 300];
}

/** Returns whether a write passes the operator's filter, which also limits a revert. */
export function passesFilter({ key, value }: Write, search: Drill['search']): boolean {
  return key.startsWith(search.prefix) && (value === null || !search.onlyDeletions);
}

/** Returns whether a write makes its revision appear in the operator's list. */
export function isShown(write: Write, search: Drill['search']): boolean {
  return (
    passesFilter(write, search) &&
    search.words.split(' ').every((word) => write.key.includes(word)) &&
    !search.hidden.some((prefix) => write.key.startsWith(prefix))
  );
}

function applyAll(keys: readonly Write[], requests: readonly Request[]): Map<string, string> {
  const values = new Map<string, string>();
  for (const { key, value } of [...keys, ...requests.flat()]) {
    if (value === null) values.delete(key);
    else values.set(key, value);
  }
  return values;
}

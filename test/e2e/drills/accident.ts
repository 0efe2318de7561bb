/** Generates a drill from a seed: a team's keys, an accident, later writes, and how the operator searches. */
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
] as const;

/** Old keys precede the compaction. Recent ones are created some time before the accident, and new ones just before. */
type Age = 'old' | 'recent' | 'new';

export interface Drill {
  seed: number;
  kind: (typeof KINDS)[number];
  /** All keys of the drill contain this word. */
  team: string;
  keys: Record<Age, Write[]>;
  accident: Request[];
  /** The number of other clients' writes between two requests of the accident. */
  pause: number;
  afterwards: Request[];
  search: { prefix: string; words: string; onlyDeletions: boolean; hidden: string[] };
  /** The operator restores the folder even if one row has the complete accident. */
  prefersFolder: boolean;
  /** The operator first looks at **Compare with now**, and returns. */
  comparesFirst: boolean;
}

export const HEARTBEATS = '/beats/';
const ZONES = ['ap-zone', 'eu-zone', 'us-zone'];

export function generateDrill(seed: number): Drill {
  const random = new FastRandom(seed);
  const pick = <T>(...options: T[]): T => options[random.below(options.length)] as T;
  const kind = KINDS[seed % KINDS.length] as Drill['kind'];
  const separator = pick('/', '/', ':', '.');
  const team = `team${seed}x`;
  const folderOf = (...names: string[]) =>
    (separator === '/' ? '/' : '') + [team, ...names, ''].join(separator);
  const isScript = kind.endsWith('script');
  // A transaction has at most 128 operations.
  const size = isScript || kind === 'deleted folder' ? pick(16, 30, 170) : pick(2, 7, 20);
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
  const setAll = (value: string | null): Write[] => records.map(({ key }) => ({ key, value }));
  const victim = pick(...records.filter(({ key }) => key.includes('eu-zone'))).key;
  const retried = pick('broken', 'broken again');
  const moved = records.map(({ key, value }) => ({ key: key.replace('-zone', '-zone2'), value }));
  const accidents: Record<Drill['kind'], Request[]> = {
    'deleted folder': [[{ key: folderOf('dns'), value: null, isPrefix: true }]],
    transaction: [setAll('broken')],
    move: [[...setAll(null), ...moved]],
    'deleting script': setAll(null).map((write) => [write]),
    'overwriting script': setAll('broken').map((write) => [write]),
    'repeated deploy': [setAll('broken'), setAll(retried)],
    'repeated put': ['broken', retried].map((value) => [{ key: victim, value }]),
  };
  const accident = accidents[kind];
  const again = pick<Request[]>(
    [],
    [[{ key: victim, value: 'broken' }]],
    [[{ key: victim, value: 'by hand' }]],
  );
  const prefix = pick('', '', folderOf(), folderOf('dns'), folderOf('dns', 'eu-zone'));
  const onlyDeletions = accident.flat().some(({ value }) => value === null) && pick(true, false);
  const hidden = pick([], [HEARTBEATS], [HEARTBEATS, folderOf('dns', 'us-zone')]);
  const isQuiet = prefix !== '' || onlyDeletions;
  return {
    seed,
    kind,
    team,
    keys,
    accident,
    pause: isScript ? pick(0, 1, 3) : 300,
    afterwards: [...again, [{ key: bystander, value: 'USD' }]],
    search: { prefix, onlyDeletions, hidden, words: pick(isQuiet ? '' : team, `${team} eu-zone`) },
    prefersFolder: pick(true, false, false),
    comparesFirst: pick(true, false, false, false),
  };
}

/**
 * Recovers from the accidents of `test/e2e/drills` with `keys changes` and `keys revert`, and compares the store with the
 * model. To run the seeds 1 to 500:
 *
 *     SEED=1 TRIALS=500 npx vitest run test/app/drills
 */
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { FastRandom } from '../bench/measure/random.ts';
import {
  type Drill,
  generateDrill,
  isShown,
  KINDS,
  rewritingDrill,
} from '../e2e/drills/accident.ts';
import type { Change, TeamLog } from '../e2e/drills/model.ts';
import { readStore, STORES, type Store, stage } from '../e2e/drills/store.ts';
import { TestClient } from '../support/client.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { MutualTls } from '../support/mutual-tls.ts';
import { trials } from '../support/trials.ts';
import { type Exit, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);
/** The restricted user recovers from a replayed history, and from net changes. */
const SETUPS = [
  ...STORES.map((store) => ({ store, isRestricted: false })),
  ...[STORES[0], STORES[2]].map((store) => ({ store: store as Store, isRestricted: true })),
];
const SEEDS = trials(KINDS.length * SETUPS.length);
const SEEDS_PER_STORE = Math.min(25, Math.ceil(SEEDS / SETUPS.length));
const BATCHES = Array.from({ length: Math.ceil(SEEDS / SEEDS_PER_STORE) }, (_, batch) => ({
  ...(SETUPS[batch % SETUPS.length] as (typeof SETUPS)[number]),
  first: FIRST_SEED + batch * SEEDS_PER_STORE,
}));

interface Operator {
  run(args: string[], input?: string): Promise<Exit>;
  canRead(key: string): boolean;
  canWrite(key: string): boolean;
}

interface Line {
  revision: number;
  text: string;
}

beforeAll(requireBuild);

/** Returns the values that the recovery should leave, or null if nothing was listed. It checks the lists and the exit code on the way. */
async function recover(operator: Operator, drill: Drill, log: TeamLog) {
  // The commands have no hidden keys.
  const search = { ...drill.search, hidden: [] };
  const label = `seed ${drill.seed}, ${drill.kind}, ${drill.method}, ${JSON.stringify(search)}`;
  const readable = log.changes.filter(({ key }) => operator.canRead(key));
  const shown = new Set(readable.flatMap((one) => (isShown(one, search) ? one.revision : [])));
  const accident = [...shown].filter((revision) => log.isAccident(revision)).reverse();
  if (accident.length === 0) return null;
  const filters = [
    ...(search.prefix === '' ? [] : ['--prefix', search.prefix]),
    ...(search.words === '' ? [] : ['--search', search.words]),
    ...(search.onlyDeletions ? ['--deleted'] : []),
  ];
  const list = async (...args: string[]): Promise<Line[]> => {
    const { code, stdout, stderr } = await operator.run(['changes', ...filters, ...args]);
    const mayLack = args.includes('--rev') && /only net changes|were not searched/.test(stderr);
    expect(code, `${label}: ${stderr}`).toBe(mayLack ? 1 : 0);
    const lines = stdout
      .split('\n')
      .filter((text) => text.includes(drill.team))
      .map((text) => ({ text, revision: Number.parseInt(text, 10) }));
    if (accident.every((wanted) => lines.some(({ revision }) => revision === wanted))) return lines;
    expect(stderr, `${label}: a change is missing`).toContain('only net changes');
    expect(filters, `${label}: a replay lacks a change`).not.toContain('--replay');
    filters.push('--replay');
    return list(...args);
  };

  const range = `${accident.at(-1)}..${accident[0]}`;
  const random = new FastRandom(drill.seed);
  const isChosen: Record<Drill['method'], (line: Line) => boolean> = {
    row: () => true,
    rows: ({ revision }) => log.isAccident(revision),
    random: ({ revision }) => revision === accident[0] || random.below(3) === 0,
  };
  const listed = await (drill.method === 'row' ? list('--rev', range) : list());
  expect(
    listed.filter(({ revision }) => !shown.has(revision)),
    label,
  ).toEqual([]);
  const lines = listed.filter(isChosen[drill.method]);
  const { code, stdout, stderr } = await operator.run(
    ['revert', drill.method === 'row' ? range : '-', ...filters, '--yes', '--json'],
    lines.map(({ text }) => text).join('\n'),
  );
  expect(stdout, `${label}: ${stderr}`).not.toBe('');
  const { revisions, skipped, partial, netUpTo, unsearched, unchecked } = JSON.parse(stdout);
  const isComplete = skipped + partial === 0 && !netUpTo && !unsearched;
  const revisionCount = new Set(lines.map(({ revision }) => revision)).size;
  expect([revisions, code], label).toEqual([revisionCount, isComplete ? 0 : 1]);

  // A range has all matching keys of its revisions, and a pipe only those of its lines.
  const standsFor = ({ revision, text }: Line, change: Change) =>
    revision === change.revision && (drill.method === 'row' || text.includes(`  ${change.key}  `));
  const chosen = readable.filter(
    (one) =>
      lines.some((line) => standsFor(line, one)) &&
      isShown(one, search) &&
      operator.canWrite(one.key),
  );
  const reverted = log.revert(chosen, !unchecked);
  const previous = new Map(chosen.toReversed().map((one) => [one.key, one.before?.value]));
  const left = [...previous].filter(([key, value]) => reverted.get(key) !== value);
  expect(skipped + partial, `${label}: the keys left`).toBeGreaterThanOrEqual(left.length);
  return chosen.length === 0 ? null : reverted;
}

/** Lets the user of a client certificate write each team's first zone, and read its second one. */
function restrict(ctl: (...args: string[]) => string, logs: Iterable<TeamLog>): void {
  ctl('role', 'add', 'operator');
  ctl('user', 'add', 'operator', '--no-password');
  ctl('user', 'grant-role', 'operator', 'operator');
  for (const { changes } of logs) {
    const [folder] = changes.flatMap(({ key }) => /^.*(?=eu-zone)/.exec(key) ?? []);
    ctl('role', 'grant-permission', 'operator', 'readwrite', `${folder}eu-zone`, '--prefix');
    ctl('role', 'grant-permission', 'operator', 'read', `${folder}us-zone`, '--prefix');
  }
  enableAuth(ctl);
}

describe.runIf(hasEtcd)('the commands', inFull, () => {
  it.each([STORES[0], STORES[2]] as Store[])(
    'never write a value from the middle of 50 rewrites in a $name',
    async (store) => {
      const cluster = await TestCluster.start({ engine: 'etcd' });
      onTestFinished(() => cluster.dispose());
      const { client, clientUrl } = cluster.at(0);
      const drills = [1, 2, 3].map((seed) => rewritingDrill(seed));
      const logs = await stage(client, store, drills);
      const env = { RAFTDECK_DATA_DIR: join(await tempDir(), 'data') };
      const keys = (args: string[], input?: string) =>
        raftdeck(['keys', ...args, '--endpoints', clientUrl], env, input).exit;
      const isNet = store.ballastMib > 0;
      const expected = await readStore(client);
      for (const [i, [drill, log]] of [...logs].entries()) {
        const range = `${log.firstOfAccident}..${log.changes.at(-1)?.revision}`;
        const prefix = ['--prefix', drill.search.prefix];
        const listed = await keys(['changes', '--rev', range, ...prefix]);
        expect(listed.code, listed.stderr).toBe(isNet ? 1 : 0);
        const method = [[range, ...prefix], ['-'], [range, '--search', drill.team]][i] as string[];
        const { code, stderr } = await keys(['revert', ...method, '--yes'], listed.stdout);
        const isRefused = isNet && i > 0;
        expect(code, stderr).toBe(isRefused ? 1 : 0);
        if (!isRefused) for (const { key } of drill.keys.old) expected.set(key, 'good');
        expect(await readStore(client), method.join(' ')).toEqual(expected);
      }
    },
  );

  it.each(BATCHES)(
    'recover the accidents from seed $first in a $store.name (restricted user over TLS: $isRestricted)',
    { timeout: 240_000 + SEEDS_PER_STORE * 60_000 },
    async ({ store, isRestricted, first }) => {
      const dir = await tempDir();
      const cluster = await TestCluster.prepare({ engine: 'etcd', flags: ['--bcrypt-cost', '4'] });
      onTestFinished(() => cluster.dispose());
      const etcd = cluster.at(0);
      const tls = new MutualTls(dir);
      const connection = isRestricted
        ? [await tls.addListener(etcd), ...tls.client('operator').flags, '--skip-forbidden']
        : [etcd.clientUrl];
      await cluster.start();
      const client = new TestClient(etcd.clientUrl);
      onTestFinished(() => client.close());
      const drills = Array.from({ length: SEEDS_PER_STORE }, (_, i) => generateDrill(first + i));
      const logs = await stage(client, store, drills);
      const expected = await readStore(client);
      const ctl = (...args: string[]) => etcdctl('--endpoints', etcd.address, ...args);
      if (isRestricted) restrict(ctl, logs.values());

      const env = { RAFTDECK_DATA_DIR: join(dir, 'data') };
      const operator: Operator = {
        run: (args, input) =>
          raftdeck(['keys', ...args, '--endpoints', ...connection], env, input).exit,
        canRead: (key) => !isRestricted || /(eu|us)-zone/.test(key),
        canWrite: (key) => !isRestricted || key.includes('eu-zone'),
      };
      let recoveries = 0;
      for (const [drill, log] of logs) {
        const reverted = await recover(operator, drill, log);
        if (reverted !== null) recoveries += 1;
        for (const [key, value] of reverted ?? []) {
          if (value === undefined) expected.delete(key);
          else expected.set(key, value);
        }
      }
      if (isRestricted) ctl('--user', 'root:secret', 'auth', 'disable');
      expect(await readStore(client)).toEqual(expected);
      expect(recoveries).toBeGreaterThanOrEqual(isRestricted ? drills.length >> 1 : drills.length);
    },
  );
});

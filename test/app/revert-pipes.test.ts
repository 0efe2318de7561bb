/** Recovers a part of the drills' transactions with grep between `keys changes` and `keys revert`, in a real shell. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { type Drill, generateDrill, type Request } from '../e2e/drills/accident.ts';
import { readStore, STORES, type Store, stage } from '../e2e/drills/store.ts';
import { appEnv, TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { BIN, follow, requireBuild, tempDir } from './raftdeck.ts';

const SIZES = [2, 75, 1_000];
const KINDS = ['deleted folder', 'transaction', 'move', 'repeated deploy'] as const;
/** Tenant 70 starts like tenant 7. */
const TENANTS = ['tenant-7', 'tenant-70', 'tenant-1'];
const CHOSEN = 'tenant-7/';

beforeAll(requireBuild);

function drillOf(kind: (typeof KINDS)[number], size: number, seed: number): Drill {
  const drill = generateDrill(seed);
  const folder = `/${drill.team}/`;
  const keys = Array.from({ length: size }, (_, i) => ({
    key: `${folder}${TENANTS[i % TENANTS.length]}/user ${i}`,
    value: `good ${i}`,
  }));
  const setAll = (value: string | null): Request => keys.map(({ key }) => ({ key, value }));
  const accidents: Record<typeof kind, Request[]> = {
    'deleted folder': [[{ key: folder, value: null, isPrefix: true }]],
    transaction: [setAll('broken')],
    move: [[...setAll(null), ...keys.map(({ key, value }) => ({ key: `${key} moved`, value }))]],
    'repeated deploy': [setAll('broken'), setAll('broken again')],
  };
  const quiet = { past: [], future: [], pause: 0, routinePause: 0, batchSize: 1 };
  const accident = accidents[kind];
  return { ...drill, ...quiet, kind, keys: { old: keys, recent: [], new: [] }, accident };
}

describe.runIf(hasEtcd)('a pipe through grep', { ...inFull, timeout: 600_000 }, () => {
  it.each([STORES[0], STORES[2]] as Store[])('is exact in a $name', async (store) => {
    const cluster = await TestCluster.start({ engine: 'etcd', flags: ['--max-txn-ops', '2000'] });
    onTestFinished(() => cluster.dispose());
    const { client, clientUrl } = cluster.at(0);
    const cases = KINDS.flatMap((kind) => SIZES.map((size) => ({ kind, size })));
    const drills = cases.map(({ kind, size }, i) => drillOf(kind, size, i + 1));
    const logs = await stage(client, store, drills);
    const expected = await readStore(client);
    const RAFTDECK_DATA_DIR = join(await tempDir(), 'data');
    const env = { ...appEnv(), RAFTDECK_DATA_DIR, ETCDCTL_ENDPOINTS: clientUrl };
    const keys = `'${process.execPath}' '${BIN}' keys`;
    // The exit code is that of the revert, because a list of net changes exits with 1.
    const run = (line: string) => follow(spawn('bash', ['-c', line], { env })).exit;
    for (const [drill, log] of logs) {
      const accident = log.changes.filter(({ revision }) => log.isAccident(revision));
      // Among net changes, the first of two deploys is hidden by the second.
      const replay = drill.kind === 'repeated deploy' ? '--replay' : '';
      const list = `${keys} changes /${drill.team}/ --rev ${log.firstOfAccident}.. ${replay}`;
      // Half of the drills start with grep -v. The other grep then restores the rest.
      const order = drill.seed % 2 === 0 ? [true, false] : [false, true];
      const saved = `'${RAFTDECK_DATA_DIR}.lines'`;
      for (const [i, isInverted] of order.entries()) {
        const source = i === 0 ? `${list} | tee ${saved}` : `cat ${saved}`;
        const line = `${source} | grep ${isInverted ? '-v' : ''} ${CHOSEN} | ${keys} revert - -y`;
        const { code, stderr } = await run(line);
        expect(code, `${line}\n${stderr}`).toBe(0);
        const chosen = accident.filter(({ key }) => key.includes(CHOSEN) !== isInverted);
        for (const { key, before } of chosen.toReversed()) {
          if (before === undefined) expected.delete(key);
          else expected.set(key, before.value);
        }
        expect(await readStore(client), line).toEqual(expected);
      }
    }
  });
});

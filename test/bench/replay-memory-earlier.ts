/** The jobs of replay-memory.ts that start before the large history is written: undo, resume and a reconnecting watch. */
import { setTimeout } from 'node:timers/promises';
import { systemClock } from '#base/clock.ts';
import { type ContractClient, connectToApp } from '#hosts/control/client.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { findOutcome, guardedKeyReplay } from '#services/keys/bulk/txn-outcome.ts';
import { Cable } from '#services/testing/cable.ts';
import { serve } from '../e2e/hosts.ts';
import { removeDir, tempDir } from '../support/tools.ts';

type Measure = (work: (url: string) => Promise<string>) => Promise<string>;
type Jobs = Record<string, (url: string) => Promise<unknown>>;

/** Long enough for the app to reconnect, and for etcd to load the history if a replay has started. */
const SETTLE_MS = 5_000;

/** Fills the store, and prints a row for each job. */
export async function measureEarlierJobs(
  measure: Measure,
  fill: (url: string) => Promise<void>,
): Promise<void> {
  const dir = tempDir();
  const served = await serve(dir);
  // The app keeps one address while etcd restarts on other ports.
  const cable = new Cable('http://127.0.0.1:0');
  try {
    const app = await connectToApp(dir);
    if (app === null) throw new Error('the app has exited');
    let jobs: Jobs = {};
    await measure(async (url) => {
      cable.redirect(url);
      jobs = await startJobs(app, await cable.open());
      cable.cut(true);
      await fill(url);
      return '';
    });
    for (const [name, job] of Object.entries(jobs)) {
      const peak = await measure(async (url) => {
        cable.redirect(url);
        cable.heal();
        await setTimeout(SETTLE_MS);
        await job(url);
        cable.cut(true);
        return '';
      });
      console.log(`| ${name} | ${peak} |`);
    }
  } finally {
    cable.close();
    await served.stop();
    removeDir(dir);
  }
}

async function startJobs(app: ContractClient, endpoint: string): Promise<Jobs> {
  const { id: clusterId } = await app.call('clusters.addRemote', {
    name: 'large',
    endpoints: [endpoint],
  });
  const deleteKeys = async (...names: string[]) => {
    const keys = names.map((name) => Buffer.from(name));
    let [revision, id] = [0, ''];
    for (const key of keys)
      ({ revision } = await app.call('keys.put', { clusterId, key, value: key }));
    await app.follow(
      'keys.bulkRun',
      { clusterId, scope: { kind: 'keys', keys }, action: { kind: 'delete' }, revision },
      (progress) => {
        id = progress.id;
        return false;
      },
    );
    return () => app.follow('keys.bulkUndo', { clusterId, id, ifExpensive: 'copy' }, () => false);
  };
  const undoOne = await deleteKeys('/app/one');
  // All other keys are between these two.
  const undoMany = await deleteKeys('/app/a', '/app/z');
  const range = { key: Buffer.from('/app/'), rangeEnd: Buffer.from('/app0') };
  let openings = 0;
  const resumed = app.follow(
    'watch.open',
    { clusterId, ...range, skipsBacklog: true },
    async ({ kind }) =>
      kind === 'opened' && ++openings === 2 && (await setTimeout(SETTLE_MS, true)),
  );
  await setTimeout(SETTLE_MS);
  return {
    'Watch, after an outage': () => resumed,
    'Undo, one deleted key': undoOne,
    'Undo, several deleted keys': undoMany,
    'Resume, the search for a lost write': findLostWrite,
  };
}

/** The write was never applied, so the search covers the entire history. */
async function findLostWrite(url: string): Promise<void> {
  const etcd = new EtcdConnection([url]);
  const key = Buffer.from('/app/lost');
  const changes = [{ key, expectModRevision: 0, put: { value: key, lease: 0n }, old: null }];
  const source = { txn: etcd.txn.bind(etcd), replayKey: guardedKeyReplay(etcd, systemClock) };
  const { kind } = await findOutcome(source, {
    steps: [{ changes, cursor: 0 }],
    sentAfter: 1,
  }).finally(() => etcd.dispose());
  if (kind !== 'notApplied') throw new Error(`the outcome is ${kind}`);
}

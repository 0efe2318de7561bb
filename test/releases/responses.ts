/** The stored content that a release finds in its data after reopening it, as recorded in answers.json. */
import { join } from 'node:path';
import { readLaterData } from './later-data.ts';
import { readKeptFolder } from './overlap-data.ts';
import { AppProgram, type Reply, startUp } from './program.ts';
import { readWorkspace } from './progress-data.ts';
import { APP_QUERIES, CLUSTER_QUERIES, keysThenAndNow, started, until } from './queries.ts';
import { PASSPHRASE, SECURED, SECURED_QUERIES } from './secured.ts';

export interface Responses {
  /** Keyed by query name. */
  app: Record<string, Reply>;
  /** Keyed by local cluster id, then by query name. */
  clusters: Record<string, Record<string, Reply>>;
  /** The keys of the `raftdeck up` cluster. */
  up: Reply;
  /** The first release had no secured clusters and no passphrase. */
  secured?: Record<string, Reply>;
  /** Since the third release. */
  later?: Reply;
  /** Since the fourth release. */
  workspace?: Reply;
  /** Since the fifth release. */
  keptFolder?: Reply;
}

export async function recordResponses(checkout: string, home: string): Promise<Responses> {
  const app = await AppProgram.start(checkout, join(home, 'app'));
  await app.call('secrets.unlock', { passphrase: PASSPHRASE });
  const responses: Responses = { app: {}, clusters: {}, up: null };
  for (const [name, ask] of Object.entries(APP_QUERIES)) responses.app[name] = await ask(app);
  for (const id of ['orders', 'copy', 'journal']) {
    await started(app, id);
    const replies: Record<string, Reply> = {};
    for (const [name, ask] of Object.entries(CLUSTER_QUERIES)) replies[name] = await ask(app, id);
    responses.clusters[id] = replies;
  }
  responses.later = await readLaterData(app);
  responses.workspace = await readWorkspace(app);
  await started(app, SECURED.clusterId);
  responses.secured = {};
  for (const [name, ask] of Object.entries(SECURED_QUERIES)) {
    responses.secured[name] = await ask(app);
  }
  const up = await startUp(checkout, ['--data-dir', join(home, 'up')]);
  responses.up = await until(() => keysOfUp(app));
  await up.stop();
  responses.keptFolder = await readKeptFolder(app, home);
  await app.stop();
  return responses;
}

/** Returns the keys of the `raftdeck up` cluster, which the app treats as a remote cluster. */
export async function keysOfUp(app: AppProgram): Promise<Reply> {
  const clusters: Reply[] = await app.call('clusters.list');
  return keysThenAndNow(app, clusters.find(({ name }) => name === 'Up').id);
}

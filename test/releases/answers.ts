/** The responses that a release gives about its data after reopening it, as recorded in answers.json. */
import { join } from 'node:path';
import { readLaterData } from './later-data.ts';
import { type Answer, AppProgram, startUp } from './program.ts';
import { APP_QUESTIONS, CLUSTER_QUESTIONS, keysThenAndNow, started, until } from './questions.ts';
import { PASSPHRASE, SECURED, SECURED_QUESTIONS } from './secured.ts';

export interface Answers {
  /** Keyed by query name. */
  app: Record<string, Answer>;
  /** Keyed by local cluster id, then by query name. */
  clusters: Record<string, Record<string, Answer>>;
  /** The keys of the `raftdeck up` cluster. */
  up: Answer;
  /** The first release had no secured clusters and no passphrase. */
  secured?: Record<string, Answer>;
  /** Since the third release. */
  later?: Answer;
}

export async function answersOf(checkout: string, home: string): Promise<Answers> {
  const app = await AppProgram.start(checkout, join(home, 'app'));
  await app.call('secrets.unlock', { passphrase: PASSPHRASE });
  const answers: Answers = { app: {}, clusters: {}, up: null };
  for (const [name, ask] of Object.entries(APP_QUESTIONS)) answers.app[name] = await ask(app);
  for (const id of ['orders', 'copy', 'journal']) {
    await started(app, id);
    const told: Record<string, Answer> = {};
    for (const [name, ask] of Object.entries(CLUSTER_QUESTIONS)) told[name] = await ask(app, id);
    answers.clusters[id] = told;
  }
  answers.later = await readLaterData(app);
  await started(app, SECURED.clusterId);
  answers.secured = {};
  for (const [name, ask] of Object.entries(SECURED_QUESTIONS)) {
    answers.secured[name] = await ask(app);
  }
  const up = await startUp(checkout, ['--data-dir', join(home, 'up')]);
  answers.up = await until(() => keysOfUp(app));
  await up.stop();
  await app.stop();
  return answers;
}

/** Returns the keys of the `raftdeck up` cluster, which the app treats as a remote cluster. */
export async function keysOfUp(app: AppProgram): Promise<Answer> {
  const clusters: Answer[] = await app.call('clusters.list');
  return keysThenAndNow(app, clusters.find(({ name }) => name === 'Up').id);
}

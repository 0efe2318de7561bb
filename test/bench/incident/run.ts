/** Answers each question of `--incident` in Chromium or a shell, with a newly started app, behind a slow link and beside writers. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { errorMessage } from '#base/errors.ts';
import { MaintenanceService } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { closeChromium, openChromium, openInBrowser, serve } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import { authority } from '../client/call.ts';
import { Cluster } from '../cluster.ts';
import { addConnection, runCommand, STDOUT_FILE } from '../command.ts';
import { Relays } from '../relays.ts';
import { rangeOf } from '../remote/data.ts';
import type { RemotePlan } from '../remote/run.ts';
import { COMMAND_JOBS, type CommandJob } from './commands.ts';
import {
  FIGURE_NAMES,
  type Figure,
  measurementOf,
  type Question,
  type WindowQuestionId,
} from './rows.ts';
import {
  deletedFolder,
  FILLED_FOLDER,
  FOLDER_KEYS,
  pushedConfigs,
  retriedSetting,
  SCRIPTED_FOLDER,
  SETTING,
  stageIncidents,
  startWriters,
} from './store.ts';

const LINK = { roundTripMs: 100, bitsPerSecond: 40e6 };
/** etcd's default. */
const QUOTA_BYTES = 2 * 1024 ** 3;
const TIMEOUT_MS = 120_000;
/** The timeout of etcdctl's commands. */
const WRITE_TIMEOUT_MS = 5_000;

interface Scene {
  /** Reaches etcd without the link. */
  etcd: EtcdConnection;
  url: string;
  relays: Relays;
}

interface Operator {
  page: Page;
  etcd: EtcdConnection;
  /** Counts the runs of all builds. */
  round: number;
  click(control: Locator, options?: { modifiers: 'Shift'[] }): Promise<void>;
}

interface Job {
  view: string;
  /** Another client fills the database meanwhile. */
  fills: boolean;
  /** Resolves once the right answer is on the screen. */
  answer(operator: Operator): Promise<void>;
}

const JOBS: Record<WindowQuestionId, Job> = {
  setting: {
    view: 'history',
    fills: false,
    async answer({ page, click }) {
      const entries = page.getByTestId('history-entry');
      await entries.first().waitFor();
      await click(page.getByTestId('history-hide-busiest'));
      await click(page.getByRole('menuitem').first());
      const change = new RegExp(`max-connections.*${SETTING.from}\\D+${SETTING.to}`, 's');
      await entries.filter({ hasText: change }).waitFor();
    },
  },
  restore: {
    view: 'history',
    fills: false,
    async answer({ page, etcd, round, click }) {
      const folder = deletedFolder(round);
      await click(page.getByTestId('history-only').getByRole('radio', { name: 'Deletions' }));
      await click(page.getByTestId('history-entry').filter({ hasText: folder.prefix }));
      await click(page.getByTestId('history-revert'));
      await click(page.getByTestId('revert-run'));
      await page.getByTestId('bulk-outcome').waitFor();
      const { count } = await etcd.range({ ...rangeOf(folder), countOnly: true });
      if (count !== FOLDER_KEYS) throw new Error(`${count} keys were restored`);
    },
  },
  script: {
    view: 'history',
    fills: false,
    async answer({ page, etcd, click }) {
      await click(page.getByTestId('history-only').getByRole('radio', { name: 'Deletions' }));
      await click(
        page.getByTestId('history-entry').filter({ has: page.getByTestId('history-run') }),
      );
      await click(page.getByTestId('history-revert'));
      await click(page.getByTestId('revert-run'));
      await page.getByTestId('bulk-outcome').waitFor();
      // The next round restores the same keys.
      const { deleted } = await etcd.deleteRange(rangeOf(SCRIPTED_FOLDER));
      if (deleted !== SCRIPTED_FOLDER.count) throw new Error(`${deleted} keys were restored`);
    },
  },
  twice: {
    view: 'history',
    fills: false,
    async answer({ page, etcd, round, click }) {
      const { key, from, to } = retriedSetting(round);
      const entries = page.getByTestId('history-entry');
      await entries.first().waitFor();
      await click(page.getByTestId('history-hide-busiest'));
      await click(page.getByRole('menuitem').first());
      await click(entries.filter({ hasText: new RegExp(`${key}.*${from}\\D+${to}`, 's') }));
      await click(page.getByTestId('history-revert'));
      await click(page.getByTestId('revert-run'));
      await page.getByTestId('bulk-outcome').waitFor();
      const value = String((await etcd.range({ key: Buffer.from(key) })).kvs[0]?.value);
      if (value !== from) throw new Error(`the setting is ${value}`);
    },
  },
  three: {
    view: 'history',
    fills: false,
    async answer({ page, etcd, round, click }) {
      const entries = page.getByTestId('history-entry');
      const overwritten = entries
        .filter({ hasText: `-${round}/config` })
        .filter({ hasText: 'Changed' });
      await entries.first().waitFor();
      await click(page.getByTestId('history-hide-busiest'));
      await click(page.getByRole('menuitem').first());
      await click(overwritten.first());
      await click(overwritten.nth(2), { modifiers: ['Shift'] });
      await click(page.getByTestId('history-revert'));
      await click(page.getByTestId('revert-run'));
      await page.getByTestId('bulk-outcome').waitFor();
      for (const { key, from } of pushedConfigs(round)) {
        const value = String((await etcd.range({ key: Buffer.from(key) })).kvs[0]?.value);
        if (value !== from) throw new Error(`${key} is ${value}`);
      }
    },
  },
  writer: {
    view: 'storage',
    fills: true,
    answer: ({ page }) =>
      page.getByTestId('storage-writes').getByText(FILLED_FOLDER).first().waitFor(),
  },
  'time-left': {
    view: 'storage',
    fills: true,
    answer: ({ page }) =>
      page
        .getByTestId('storage-forecast')
        .filter({ hasText: /\d+\s*(min|h)/ })
        .waitFor(),
  },
};

export async function runIncident(
  plan: RemotePlan & { keys: number },
  questions: readonly Question[],
): Promise<void> {
  const relays = new Relays();
  const cluster = await Cluster.start({ ...plan.etcd, quotaBytes: QUOTA_BYTES }, 1, {
    clients: relays,
  });
  const address = `http://${authority(await cluster.leader())}`;
  const loader = new EtcdConnection([address], { timeoutMs: TIMEOUT_MS });
  const etcd = new EtcdConnection([address], { timeoutMs: WRITE_TIMEOUT_MS });
  try {
    await stageIncidents(loader, plan.keys, plan.rounds * plan.builds.size);
    if (questions.some(({ id }) => isInWindow(id))) await openChromium();
    relays.setSpeed(LINK);
    const scene = { etcd, relays, url: cluster.clientUrls.join() };
    // The questions run in turn, because the later ones add changes that the earlier ones would list.
    for (const question of questions) await runRounds(plan, question, scene);
  } finally {
    await closeChromium();
    for (const connection of [loader, etcd]) connection.dispose();
    relays.close();
    await cluster.destroy();
  }
}

async function runRounds(plan: RemotePlan, question: Question, scene: Scene): Promise<void> {
  const runs = Array.from({ length: plan.rounds }, () => [...plan.builds]).flat();
  for (const [round, [name, command]] of runs.entries()) {
    const label = `run ${round + 1} ${question.id} ${name}`;
    const { id } = question;
    const measuring = isInWindow(id)
      ? measure(JOBS[id], command, scene, round)
      : measureCommands(COMMAND_JOBS[id](round), command, scene);
    const figures = await measuring.catch((error: unknown) =>
      plan.fail(`${label} failed: ${errorMessage(error)}`),
    );
    if (figures) plan.say(`${label}: ${JSON.stringify(figures)}`);
    for (const figure of FIGURE_NAMES) {
      const value = figures?.[figure] ?? Number.NaN;
      plan.results.add(measurementOf(question, figure), name, { value });
    }
  }
}

function isInWindow(id: Question['id']): id is WindowQuestionId {
  return id in JOBS;
}

/** No app is running, so each command starts its own and has nothing cached. */
async function measureCommands(
  job: CommandJob,
  command: string,
  { etcd, url, relays }: Scene,
): Promise<Record<Figure, number>> {
  const dir = tempDir();
  await addConnection(command, url, dir);
  await job.prepare?.(etcd);
  const { dbSize } = await etcd.read(MaintenanceService.status, {}, {});
  const stopWriters = startWriters(etcd, false);
  const bytesBefore = relays.deliveredBytes;
  try {
    const script = `raftdeck() { "$NODE" "$RAFTDECK" "$@"; }; ${job.line}`;
    const args = ['-o', 'pipefail', '-c', script];
    const programs = { NODE: process.execPath, RAFTDECK: command };
    const seconds = await runCommand(['bash'], { args }, dir, programs);
    const transferred = (100 * (relays.deliveredBytes - bytesBefore)) / dbSize;
    const { slowestMs, failed } = await stopWriters();
    await job.verify(etcd, readFileSync(join(dir, STDOUT_FILE), 'utf8'));
    return { steps: 0, seconds, transferred, slowestWrite: slowestMs, failedWrites: failed };
  } finally {
    await stopWriters();
    removeDir(dir);
  }
}

/** Measures from the start of the app, so that connecting counts too. */
async function measure(
  job: Job,
  command: string,
  { etcd, url, relays }: Scene,
  round: number,
): Promise<Record<Figure, number>> {
  const dir = tempDir();
  const id = await addConnection(command, url, dir);
  const { dbSize } = await etcd.read(MaintenanceService.status, {}, {});
  const stopWriters = startWriters(etcd, job.fills);
  const [startedAtMs, bytesBefore] = [performance.now(), relays.deliveredBytes];
  const served = await serve(join(dir, 'data'), command);
  try {
    const { page } = await openInBrowser(served);
    page.setDefaultTimeout(TIMEOUT_MS);
    // The first page exchanges the token for a cookie, and then loads the app.
    await page.waitForURL(({ search }) => search === '', { waitUntil: 'commit' });
    await page.evaluate(`location.hash = '#/c/${id}/${job.view}'`);
    let steps = 0;
    const click: Operator['click'] = (control, options) => {
      steps += 1;
      return control.click(options);
    };
    await job.answer({ page, etcd, round, click });
    const seconds = (performance.now() - startedAtMs) / 1_000;
    const transferred = (100 * (relays.deliveredBytes - bytesBefore)) / dbSize;
    const { slowestMs, failed } = await stopWriters();
    await page.context().close();
    return { steps, seconds, transferred, slowestWrite: slowestMs, failedWrites: failed };
  } finally {
    await stopWriters();
    await served.stop();
    removeDir(dir);
  }
}

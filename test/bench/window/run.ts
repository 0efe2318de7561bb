/** Fills an etcd of each size, and runs the plain page and a session of each build on every link in every round. */
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { closeChromium } from '../../e2e/hosts.ts';
import { removeDir, tempDir } from '../../support/tools.ts';
import { authority } from '../client/call.ts';
import { Cluster } from '../cluster.ts';
import { addConnection } from '../command.ts';
import { Relays } from '../relays.ts';
import type { Link } from '../remote/links.ts';
import type { RemotePlan } from '../remote/run.ts';
import { inTurn } from '../run.ts';
import { timePlainPage } from './plain-page.ts';
import { type Action, isPlain, type Selection, windowMeasurement } from './rows.ts';
import { type Installation, type Recorder, runSession, useOnce } from './session.ts';
import { fillStore } from './store.ts';

const FILL_TIMEOUT_MS = 120_000;

type WindowPlan = RemotePlan & Selection;

/** One column of the table. */
interface Setting {
  keys: number;
  link: Link;
  /** The address of etcd behind the link. */
  url: string;
  etcd: EtcdConnection;
  /** Each session runs on a copy of its build's installation. */
  installations: Map<string, Installation>;
}

export async function runStores(plan: WindowPlan): Promise<void> {
  try {
    for (const keys of plan.sizes) await runStore(plan, keys);
  } finally {
    await closeChromium();
  }
}

async function runStore(plan: WindowPlan, keys: number): Promise<void> {
  const relays = new Relays();
  const cluster = await Cluster.start(plan.etcd, 1, { clients: relays });
  const directUrl = `http://${authority(await cluster.leader())}`;
  const etcd = new EtcdConnection([directUrl], { timeoutMs: FILL_TIMEOUT_MS });
  const dir = tempDir();
  try {
    await fillStore(etcd, keys);
    for (const link of plan.links) {
      relays.setSpeed(link.speed ?? {});
      const url = link.speed === null ? directUrl : cluster.clientUrls.join();
      const installations = new Map<string, Installation>();
      for (const [build, command] of plan.builds) {
        installations.set(build, await install(command, url, mkdtempSync(join(dir, build))));
      }
      for (let round = 0; round < plan.rounds; round++) {
        await runRound(plan, { keys, link, url, etcd, installations }, round);
      }
    }
  } finally {
    removeDir(dir);
    etcd.dispose();
    relays.close();
    await cluster.destroy();
  }
}

async function install(command: string, url: string, dir: string): Promise<Installation> {
  const clusterId = await addConnection(command, url, dir);
  const unused = { command, clusterId, dataDir: join(dir, 'data') };
  return { ...unused, profile: await useOnce(unused) };
}

async function runRound(plan: WindowPlan, setting: Setting, round: number): Promise<void> {
  const { keys, link, url, etcd, installations } = setting;
  const measure = async (
    build: string,
    actions: readonly Action[],
    run: (record: Recorder) => Promise<void>,
  ): Promise<void> => {
    const label = `round ${round + 1}, ${keys} keys, ${link.id}, ${build}`;
    const samples = new Map<Action, number[]>(actions.map((action) => [action, []]));
    await run((action, elapsedMs) => samples.get(action)?.push(elapsedMs)).catch((error: unknown) =>
      plan.fail(`${label} failed: ${errorMessage(error)}`),
    );
    for (const [action, values] of samples) {
      // An action without a sample makes its median unknown, so the table cannot be published.
      for (const value of values.length > 0 ? values : [Number.NaN]) {
        plan.results.add(windowMeasurement(action, keys, link), build, { value });
      }
    }
    const parts = [...samples].map(([action, values]) => `${action} ${values.map(Math.round)}`);
    plan.say(`${label}: ${parts.join('; ')}`);
  };
  await measure('raftdeck', plan.actions.filter(isPlain), (record) => timePlainPage(url, record));
  const actions = plan.actions.filter((action) => !isPlain(action));
  for (const [build, installation] of inTurn([...installations], round)) {
    const dataDir = tempDir();
    cpSync(installation.dataDir, dataDir, { recursive: true });
    await measure(build, actions, (record) =>
      runSession({ ...installation, dataDir, etcd, actions, record }),
    );
    removeDir(dataDir);
  }
}

/** Fills one etcd, and times each job of `--large` and its baseline in every round. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { programPath } from '../../support/programs/find.ts';
import { RAFTDECK, removeDir, tempDir } from '../../support/tools.ts';
import { Cluster, type Engine } from '../cluster.ts';
import { runCommand, STDOUT_FILE } from '../command.ts';
import { familyOf, residentMib } from '../processes.ts';
import { parseJsonLines } from '../remote/checks.ts';
import { inTurn, type Plan } from '../run.ts';
import { BASELINE, type Baseline, LARGE_JOBS, type LargeJob, memoryOf } from './jobs.ts';

const KEYS_PER_LEASE = 10;
const LEASE_FOLDER = { prefix: '/sessions/00000/', keys: 10 };
const MEMORY_POLL_MS = 100;

interface LargePlan extends Pick<Plan, 'scale' | 'results' | 'wants' | 'say'> {
  etcd: Engine;
  goClient: string;
  /** The `bin/raftdeck` of each build, by its name in the results. */
  builds: ReadonlyMap<string, string>;
  /** The number of JSON values. */
  keys: number;
  /** Reports a measurement that failed. The others still run. */
  fail: (line: string) => void;
}

interface Store {
  url: string;
  /** The snapshot that etcdctl saves. */
  file: string;
  /** Includes the keys of the leases. */
  keys: number;
  leases: number;
}

interface Command {
  words: string[];
  isComplete(stdout: string): boolean;
}

export async function runLarge(plan: LargePlan): Promise<void> {
  const jobs = LARGE_JOBS.filter(({ id }) => plan.wants(id));
  const leases = Math.max(LEASE_FOLDER.keys, Math.round(plan.keys / KEYS_PER_LEASE));
  const cluster = await Cluster.start(plan.etcd, 1);
  const dir = tempDir();
  try {
    const url = cluster.clientUrls.join();
    const fill = { operation: 'fill-large', endpoints: [url], keys: plan.keys, leases };
    const seconds = await runCommand([plan.goClient], { args: [JSON.stringify(fill)] }, dir);
    plan.say(`wrote ${plan.keys} values and ${leases} leases in ${seconds.toFixed(0)} s`);
    const store = { url, file: join(dir, 'snapshot.db'), keys: plan.keys + leases, leases };
    for (let round = 0; round < plan.scale.rounds; round++) {
      await runRound(plan, jobs, store, round);
      rmSync(store.file, { force: true });
    }
  } finally {
    removeDir(dir);
    await cluster.destroy();
  }
}

/** Runs each baseline once, directly before the first job that needs it. */
async function runRound(
  { goClient, builds, results, say, fail }: LargePlan,
  jobs: readonly LargeJob[],
  store: Store,
  round: number,
): Promise<void> {
  const run = async (name: string, command: Command): Promise<Measured> => {
    const label = `round ${round + 1} ${name}`;
    try {
      const measured = await measure(command);
      say(`${label}: ${measured.seconds.toFixed(2)} s, ${measured.peakMib.toFixed(0)} MiB`);
      return measured;
    } catch (error) {
      fail(`${label} failed: ${errorMessage(error)}`);
      // The failed round makes the median unknown, so it cannot be published.
      return { seconds: Number.NaN, peakMib: Number.NaN };
    }
  };
  const times: Partial<Record<Baseline, number>> = {};
  const timeBaseline = async (name: Baseline): Promise<number> => {
    if (name === 'status' && times.status === undefined) {
      await timeBaseline('save');
      // Otherwise the baseline may wait for the disk, and leave the file in the page cache for Raftdeck.
      await run('warm-up', baselineCommands(goClient, store).status);
    }
    times[name] ??= (await run(name, baselineCommands(goClient, store)[name])).seconds;
    return times[name];
  };
  for (const job of jobs) {
    let value = 0;
    for (const name of job.baselines) value += await timeBaseline(name);
    results.add(job, BASELINE, { value });
    for (const [name, build] of inTurn([...builds], round)) {
      const { seconds, peakMib } = await run(
        `${job.id} ${name}`,
        jobCommands(build, store)[job.id],
      );
      results.add(job, name, { value: seconds });
      results.add(memoryOf(job), name, { value: peakMib });
    }
  }
}

function jobCommands(build: string, store: Store): Record<LargeJob['id'], Command> {
  const raftdeck = (...args: string[]) => [process.execPath, build, ...args, '--json'];
  const live = (...args: string[]) => raftdeck(...args, '--endpoints', store.url);
  const hasAllKeys = (stdout: string) => JSON.parse(stdout).total.keys === store.keys;
  const countLeasedKeys = (stdout: string) =>
    parseJsonLines<{ keys: unknown[] }>(stdout).flatMap(({ keys }) => keys).length;
  return {
    'scan-live': { words: live('keys', 'usage'), isComplete: hasAllKeys },
    'scan-file': {
      words: raftdeck('keys', 'usage', '--snapshot', store.file),
      isComplete: hasAllKeys,
    },
    backup: {
      words: live('backup', '--to', 'backups'),
      isComplete: (stdout) => JSON.parse(stdout).keys === store.keys,
    },
    'leases-all': {
      words: live('leases'),
      isComplete: (stdout) => countLeasedKeys(stdout) === store.leases,
    },
    'leases-prefix': {
      words: live('leases', '--prefix', LEASE_FOLDER.prefix),
      isComplete: (stdout) => countLeasedKeys(stdout) === LEASE_FOLDER.keys,
    },
  };
}

function baselineCommands(goClient: string, store: Store): Record<Baseline, Command> {
  const { url, file } = store;
  const etcdctl = programPath('etcdctl');
  return {
    save: {
      words: [etcdctl, 'snapshot', 'save', file, '--endpoints', url],
      isComplete: (stdout) => stdout.includes('Snapshot saved'),
    },
    status: {
      words: [etcdctl, 'snapshot', 'status', file, '-w', 'json'],
      // The count includes the rows of all buckets.
      isComplete: (stdout) => JSON.parse(stdout).totalKey >= store.keys,
    },
    'go-leases': {
      words: [goClient, JSON.stringify({ operation: 'leases', endpoints: [url] })],
      isComplete: (stdout) => JSON.parse(stdout).succeeded === store.leases,
    },
    'keys-list': {
      words: [process.execPath, RAFTDECK, 'keys', 'list', LEASE_FOLDER.prefix, '--endpoints', url],
      isComplete: (stdout) => stdout.trim().split('\n').length === LEASE_FOLDER.keys,
    },
  };
}

interface Measured {
  seconds: number;
  /** The largest sum of the resident memory of the command and its children. */
  peakMib: number;
}

/** Throws if the command fails or its result is incomplete. */
async function measure({ words, isComplete }: Command): Promise<Measured> {
  const dir = tempDir();
  let peakMib = 0;
  let timer: NodeJS.Timeout | undefined;
  const onSpawn = (pid: number): void => {
    timer = setInterval(() => {
      const mib = familyOf(pid).reduce((sum, one) => sum + (residentMib(one) || 0), 0);
      peakMib = Math.max(peakMib, mib);
    }, MEMORY_POLL_MS);
  };
  try {
    const seconds = await runCommand(words.slice(0, 1), { args: words.slice(1), onSpawn }, dir);
    if (isComplete(readFileSync(join(dir, STDOUT_FILE), 'utf8'))) return { seconds, peakMib };
    throw new Error('the result is incomplete');
  } finally {
    clearInterval(timer);
    removeDir(dir);
  }
}

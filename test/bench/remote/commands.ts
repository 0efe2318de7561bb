/** The rows of `--commands`: everyday commands on a nearby cluster. */
import { median } from '../measure/statistics.ts';
import { Cells } from '../report/cells.ts';
import type { Cell, PageTable } from '../report/publish.ts';
import { EMPTY_NODE, ETCDCTL, jobMeasurement } from '../report/remote-tables.ts';
import type { Results } from '../report/table.ts';
import { checkSame } from './checks.ts';
import { MANY_KEYS, pairOf, pairsOf } from './data.ts';
import { backupJob, exportJob, type Job, type Step } from './jobs.ts';
import { LOOPBACK } from './links.ts';
import type { Run } from './selection.ts';

const [KEY, VALUE] = pairOf(MANY_KEYS, 0);

/** Returns a step whose output must be these lines. etcdctl also prints empty ones. */
function expectLines(args: string[], expected: () => string[]): Step {
  const check = (stdout: string) => checkSame(stdout.split('\n').filter(Boolean), expected());
  return { args, check };
}

const listNames = () => pairsOf(MANY_KEYS).map(([key]) => key);

const GET: Job = {
  id: 'get',
  title: 'get one key',
  store: 'single',
  raftdeck: expectLines(['keys', 'get', KEY], () => [VALUE]),
  etcdctl: [expectLines(['get', KEY, '--print-value-only'], () => [VALUE])],
};

const WRITTEN = { key: Buffer.from('/bench/written'), value: 'new' };

function putStep(...command: string[]): Step {
  const check: Step['check'] = async (_, { etcd }) => {
    const { kvs } = await etcd.range({ key: WRITTEN.key });
    checkSame(
      kvs.map(({ value }) => value.toString()),
      [WRITTEN.value],
    );
  };
  return { args: [...command, WRITTEN.key.toString(), WRITTEN.value], check };
}

/** The exit code reports the health, so the output only has to name the member's address. */
function statusStep(...command: string[]): Step {
  const check = (stdout: string) => checkSame(/127\.0\.0\.1/.exec(stdout) ?? [], ['127.0.0.1']);
  return { args: command, check };
}

const SAVED_JOBS: readonly Job[] = [
  { ...GET, id: 'get-saved', title: 'get one key, saved cluster', isSaved: true },
  {
    id: 'put-saved',
    title: 'put one key, saved cluster',
    store: 'single',
    isSaved: true,
    prepare: async ({ etcd }) => void (await etcd.deleteRange({ key: WRITTEN.key })),
    raftdeck: putStep('keys', 'put'),
    etcdctl: [putStep('put')],
  },
  {
    id: 'status-saved',
    title: 'status, saved cluster',
    store: 'single',
    isSaved: true,
    raftdeck: statusStep('status'),
    etcdctl: [statusStep('endpoint', 'status')],
  },
];

const SHORT_JOBS: readonly Job[] = [
  GET,
  ...SAVED_JOBS,
  ...SAVED_JOBS.map((job) => ({
    ...job,
    id: job.id.replace('saved', 'open'),
    title: job.title.replace('saved cluster', 'app open'),
    hasApp: true,
  })),
];

const NEARBY_JOBS: readonly Job[] = [
  ...SHORT_JOBS,
  {
    id: 'list',
    title: 'list 100,000 keys',
    store: 'single',
    raftdeck: expectLines(['keys', 'list', MANY_KEYS.prefix], listNames),
    etcdctl: [expectLines(['get', MANY_KEYS.prefix, '--prefix', '--keys-only'], listNames)],
  },
  exportJob('export', 'export them', 'single', MANY_KEYS),
  backupJob('backup-nearby', 'back them up (about 20 MB)', 'single'),
];

export const COMMAND_RUNS: readonly Run[] = NEARBY_JOBS.map((job) => ({ job, link: LOOPBACK }));

export function tabulateCommands(results: Results): PageTable {
  const rows = COMMAND_RUNS.map(({ job, link }): Cell[] => {
    const cells = new Cells(results, jobMeasurement(job, link).id);
    const withoutStart = cells.format('raftdeck', (ours) =>
      cells.format(EMPTY_NODE, (node) =>
        cells.format(ETCDCTL, (theirs) => {
          return `${((median(ours) - median(node)) / median(theirs)).toFixed(2)}x`;
        }),
      ),
    );
    // etcdctl's time for one request is so short that only the comparison with Node means anything.
    const ratios = SHORT_JOBS.includes(job)
      ? [cells.ratioOfMedians('raftdeck', EMPTY_NODE), '', '']
      : ['', cells.ratioOfMedians('raftdeck', ETCDCTL), withoutStart];
    return [job.title, cells.median(), cells.median(EMPTY_NODE), cells.median(ETCDCTL), ...ratios];
  });
  const head = ['command', 'Raftdeck', 'empty Node', 'etcdctl'];
  return {
    name: 'commands',
    head: [...head, 'ratio to Node', 'ratio to etcdctl', "without Node's start"],
    rows,
  };
}

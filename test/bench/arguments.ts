import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { IdleScale } from './idle.ts';
import type { Scale } from './workloads.ts';

export interface BenchArguments {
  help: boolean;
  /** Writes the tables into the manual. */
  publish: boolean;
  /** Whether --quick or --seconds replaces the standard durations. */
  hasCustomDuration: boolean;
  quick: boolean;
  /** Also runs the combinations that are not published. */
  all: boolean;
  remote: boolean;
  commands: boolean;
  large: boolean;
  incident: boolean;
  window: boolean;
  production: boolean;
  idle: boolean;
  connections: boolean;
  summaries: boolean;
  scale: Scale;
  idleScale: IdleScale;
  /** Selects the workloads whose id contains one of these strings, or all workloads if empty. */
  only: string[];
  /** The file that receives the results as JSON. */
  json: string | undefined;
  /** The value of --keys. */
  keys: number | undefined;
  /** Another built checkout, measured as "before". */
  before: string | undefined;
  /** The etcd executable to compare with, instead of the newest release. */
  etcd: string | undefined;
  noEtcd: boolean;
  /** All servers and the client use TLS. */
  tls: boolean;
}

export const HELP = `npm run bench -- [options]
  --publish         write each completely measured table into docs/reference/benchmarks.md; needs an idle machine,
                    etcd 3.7, the standard durations and at least three rounds
  --quick           run fewer and shorter rounds
  --only W          run only workloads whose name contains W (repeatable); "go-" selects those that use
                    etcd's Go client, whose durations are fixed
  --rounds N        number of rounds per workload and server
  --seconds S       measured duration of each run
  --keys N          number of keys for the restart, large cluster, incident or window benchmark
  --json FILE       write the results and a description of the machine to FILE
  --commands        time get, put, status, list, export and backup on loopback, against etcdctl and an empty Node.
                    --only takes get, put, status, saved, open, list, export or backup-nearby
  --large           time scans, a backup and lists of leases on an etcd of 1 GB, each against its baseline.
                    --only takes scan-live, scan-file, backup, leases-all or leases-prefix
  --incident        answer an operator's questions in the UI and in a shell, on an etcd of 1 GB behind a slow link, beside writers.
                    --only takes setting, restore, script, twice, three, writer, time-left, or command for those in a shell
  --window          time clicks, keystrokes and the start in Chromium, against a plain page, with 50,000 keys and a million.
                    --only takes loopback, 100ms, start, key-first, key-click, key-hover, key-arrow, edit, prefix, visit, return,
                    or one view, as in visit-leases or return-keys
  --production      time a restore, a list, a compaction and other large jobs on three nodes, beside a client
                    that renews leases. --only takes a size or a job, as in 50mb, restore or restore-500mb
  --remote          time commands against etcdctl behind a slow link.
                    --only takes a job, or a link such as 20ms, 100ms-ssh or 300ms-20mbit-ssh;
                    --quick runs the small jobs once at 100 ms
  --all             with --remote, run every job on all twelve links
  --idle            measure the CPU time, wake-ups and memory of an idle cluster
  --connections     measure the app's CPU time with 1 and with 25 saved connections, of which 15 are unreachable
  --summaries       time the summary of a change in JSON, YAML, TOML and properties
  --before DIR      compare with another built checkout: its node, or with --commands, --large or --remote its commands,
                    or with --connections, --summaries or --window its app
  --etcd FILE       compare with this etcd; the default is 3.7 if Go can build it, or else the etcd on PATH
  --no-etcd         skip etcd and measure only the node
  --tls             use TLS for client and peer connections on all servers
`;

const FULL: Scale = {
  rounds: 5,
  warmupMs: 3_000,
  durationMs: 3000,
  keys: 10_000,
  restartKeys: 1_000_000,
};
const QUICK: Scale = {
  rounds: 2,
  warmupMs: 300,
  durationMs: 500,
  keys: 10_000,
  restartKeys: 100_000,
};

/** The link or the amount of data dominates these times, so they vary less than a node's. */
const REMOTE: Scale = { ...FULL, rounds: 3 };
const QUICK_REMOTE: Scale = { ...QUICK, rounds: 1 };

const IDLE: IdleScale = { restMs: 20_000, durationMs: 30_000 };
const QUICK_IDLE: IdleScale = { restMs: 5_000, durationMs: 10_000 };

/** The duration is the longest interval at which an unused cluster is checked. */
const CONNECTIONS: IdleScale = { restMs: 60_000, durationMs: 300_000 };
const QUICK_CONNECTIONS: IdleScale = { restMs: 60_000, durationMs: 60_000 };

/** Parses the command line. Throws on an unknown option. */
export function parseArguments(args: string[]): BenchArguments {
  const { values } = parseArgs({
    args,
    options: {
      help: { type: 'boolean', default: false },
      publish: { type: 'boolean', default: false },
      quick: { type: 'boolean', default: false },
      all: { type: 'boolean', default: false },
      commands: { type: 'boolean', default: false },
      large: { type: 'boolean', default: false },
      window: { type: 'boolean', default: false },
      incident: { type: 'boolean', default: false },
      production: { type: 'boolean', default: false },
      remote: { type: 'boolean', default: false },
      idle: { type: 'boolean', default: false },
      connections: { type: 'boolean', default: false },
      summaries: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true, default: [] },
      rounds: { type: 'string' },
      seconds: { type: 'string' },
      keys: { type: 'string' },
      json: { type: 'string' },
      before: { type: 'string' },
      etcd: { type: 'string' },
      'no-etcd': { type: 'boolean', default: false },
      tls: { type: 'boolean', default: false },
    },
  });
  const [full, quick] =
    values.remote || values.large || values.incident || values.window || values.production
      ? [REMOTE, QUICK_REMOTE]
      : [FULL, QUICK];
  const base = values.quick ? quick : full;
  const [fullIdle, quickIdle] = values.connections
    ? [CONNECTIONS, QUICK_CONNECTIONS]
    : [IDLE, QUICK_IDLE];
  const idle = values.quick ? quickIdle : fullIdle;
  const rounds = positive('rounds', values.rounds);
  const seconds = positive('seconds', values.seconds);
  const keys = positive('keys', values.keys);
  const durationMs = seconds === undefined ? base.durationMs : seconds * 1000;
  return {
    help: values.help,
    publish: values.publish,
    hasCustomDuration: values.quick || seconds !== undefined,
    quick: values.quick,
    all: values.all,
    remote: values.remote,
    commands: values.commands,
    large: values.large,
    incident: values.incident,
    window: values.window,
    production: values.production,
    idle: values.idle,
    connections: values.connections,
    summaries: values.summaries,
    scale: {
      ...base,
      rounds: rounds ?? base.rounds,
      durationMs,
      restartKeys: keys ?? base.restartKeys,
    },
    idleScale: {
      ...idle,
      ...(seconds !== undefined && { durationMs }),
    },
    keys,
    only: values.only,
    json: values.json,
    before: values.before && resolve(values.before),
    etcd: values.etcd,
    noEtcd: values['no-etcd'],
    tls: values.tls,
  };
}

function positive(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) throw new Error(`--${name} ${text}: not above 0`);
  return value;
}

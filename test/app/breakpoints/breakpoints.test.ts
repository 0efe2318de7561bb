/**
 * Real client libraries during a pause of lease expiry. SIGSTOP stands for a breakpoint, and BREAKPOINT_SECONDS sets how
 * long the longest one lasts. Each scenario runs once, with all clients in one cluster.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { Cluster } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { appEnv } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { goHolder, javaHolder } from '../../support/lease-clients.ts';
import { post } from '../gateway-calls.ts';
import { BIN, requireBuild } from '../raftdeck.ts';

const TTL = 5;
/** Long enough for every client to give up without a pause, and for a lease that is not renewed to expire. */
const BEYOND_TTL_MS = 2 * TTL * 1_000 + 1_000;
const STOP_MS = Number(process.env.BREAKPOINT_SECONDS ?? 0) * 1_000 || BEYOND_TTL_MS;
/** The time for a revocation to be applied and seen on a busy machine. */
const SLACK_MS = 2_500;
/** Raftdeck has found the process behind a connection by then. */
const RECOGNISED_MS = 3_000;

const script = (name: string) => [process.execPath, join(import.meta.dirname, name)];
const COMMANDS: Record<string, string[] | undefined> = {
  'Go clientv3': goHolder(),
  jetcd: javaHolder(),
  'npm etcd3': script('holder.mjs'),
  'a gateway client': script('patroni-like.mjs'),
};

class Holder {
  readonly client: string;
  readonly lock: string;
  readonly process: ChildProcess;
  #output = '';

  constructor(client: string, command: string[], endpoints: string[], lock: string, ttl: number) {
    const [program = '', ...args] = command;
    this.client = client;
    this.lock = `${lock}-${client}`;
    this.process = spawn(program, [...args, endpoints.join(), this.lock, String(ttl)], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    this.process.stdout?.on('data', (text) => {
      this.#output += text;
    });
  }

  hasPrinted(word: 'holds' | 'lost'): boolean {
    return this.#output.includes(word);
  }
}

/** What each client's test compares with the expected outcome. */
type Outcomes = Record<string, Record<string, unknown>>;

class Trial {
  readonly cluster: Cluster;
  readonly holders: Holder[] = [];
  readonly outcomes: Outcomes = {};
  readonly #dataDir: string;

  constructor(cluster: Cluster, dataDir: string) {
    this.cluster = cluster;
    this.#dataDir = dataDir;
  }

  async switch(verb: 'pause-leases' | 'resume-leases'): Promise<void> {
    const args = [BIN, 'clusters', verb, this.cluster.id, '--data-dir', this.#dataDir];
    await promisify(execFile)(process.execPath, args, { env: appEnv() });
  }

  /** Starts every client, and calls `onHolds` as soon as each has its lock. */
  start(
    lock: string,
    { ttl = TTL, endpoints = this.cluster.endpoints, onHolds = (_: Holder): void => {} } = {},
  ): Promise<Holder[]> {
    const started = Object.entries(COMMANDS).flatMap(([client, command]) =>
      command === undefined ? [] : new Holder(client, command, endpoints, lock, ttl),
    );
    this.holders.push(...started);
    const waitForLock = async (holder: Holder) => {
      await until(`${holder.lock} to be held`, () => holder.hasPrinted('holds'), 120_000);
      onHolds(holder);
      return holder;
    };
    return Promise.all(started.map(waitForLock));
  }

  async hasLock({ lock }: Holder): Promise<boolean> {
    const range = { key: btoa(`${lock}/`), range_end: btoa(`${lock}0`) };
    const { kvs = [], message } = await post(await this.cluster.leader(), 'kv/range', range);
    expect(message).toBeUndefined();
    return kvs.length > 0;
  }

  async note(
    name: string,
    holders: Holder[],
    observe: (holder: Holder) => Promise<unknown> | unknown,
  ): Promise<void> {
    const noteOne = async (holder: Holder) => {
      const value = await observe(holder);
      this.outcomes[holder.client] = { ...this.outcomes[holder.client], [name]: value };
    };
    await Promise.all(holders.map(noteOne));
  }

  /** Notes whether the server and the client both still consider the lock held. */
  noteKept(name: string, holders: Holder[]): Promise<void> {
    return this.note(
      name,
      holders,
      async (one) => (await this.hasLock(one)) && !one.hasPrinted('lost'),
    );
  }
}

function signal(holders: Holder[], name: NodeJS.Signals): void {
  for (const holder of holders) holder.process.kill(name);
}

function happensWithin(ms: number, condition: () => Promise<boolean> | boolean): Promise<boolean> {
  return until('the condition', condition, ms).catch(() => false);
}

async function inCluster(run: (trial: Trial) => Promise<void>): Promise<Outcomes> {
  const dataDir = await mkdtemp(join(tmpdir(), 'raftdeck-breakpoints-'));
  // These pings would close the connection of a stopped client.
  const flags = ['--grpc-keepalive-interval=2s', '--grpc-keepalive-timeout=5s'];
  const trial = new Trial(await startCluster({ nodes: 3, dataDir, flags }), dataDir);
  try {
    await run(trial);
    return trial.outcomes;
  } finally {
    signal(trial.holders, 'SIGKILL');
    await trial.cluster.stop();
    await rm(dataDir, { recursive: true, force: true });
  }
}

function scenario(title: string, expected: string[], run: (trial: Trial) => Promise<void>): void {
  let outcomes: Promise<Outcomes> | undefined;
  describe(title, () => {
    for (const [client, command] of Object.entries(COMMANDS)) {
      it.skipIf(command === undefined)(client, { timeout: STOP_MS + 300_000 }, async () => {
        outcomes ??= inCluster(run);
        const allTrue = Object.fromEntries(expected.map((name) => [name, true]));
        expect((await outcomes)[client]).toEqual(allTrue);
      });
    }
  });
}

describe('during a pause of lease expiry', inFull, () => {
  beforeAll(requireBuild);

  scenario(
    'a stopped program keeps its lease, and after Resume only a live one does',
    ['stoppedAfterSwitch', 'grantedInPause', 'liveAfterResume', 'stoppedAtResume', 'isTold'],
    async (trial) => {
      const leader = await trial.cluster.leader();
      const followers = trial.cluster.endpoints.filter((one) => one !== leader.endpoint);
      const early = await trial.start('early', { endpoints: followers });
      await trial.switch('pause-leases');
      signal(early, 'SIGSTOP');
      const late = await trial.start('late', { onHolds: (one) => signal([one], 'SIGSTOP') });
      await sleep(STOP_MS);
      signal([...early, ...late], 'SIGCONT');
      await sleep(RECOGNISED_MS);
      await trial.noteKept('stoppedAfterSwitch', early);
      await trial.noteKept('grantedInPause', late);

      signal(late, 'SIGSTOP');
      await trial.switch('resume-leases');
      const isGone = (one: Holder) =>
        happensWithin(TTL * 1_000 + SLACK_MS, async () => !(await trial.hasLock(one)));
      await Promise.all([trial.note('stoppedAtResume', late, isGone), sleep(BEYOND_TTL_MS)]);
      await trial.noteKept('liveAfterResume', early);
      signal(late, 'SIGCONT');
      await trial.note('isTold', late, (one) =>
        happensWithin(10_000, () => one.hasPrinted('lost')),
      );
    },
  );

  scenario(
    'a program survives the restart of every node, and learns of a revocation',
    ['afterRestarts', 'liveAfterResume', 'isTold'],
    async (trial) => {
      await trial.switch('pause-leases');
      const holders = await trial.start('lock');
      await sleep(RECOGNISED_MS);
      // etcd3 gives up if its stream broke during a long stop, so it runs through the restarts.
      const stopped = holders.filter(({ client }) => client !== 'npm etcd3');
      signal(stopped, 'SIGSTOP');
      for (const node of trial.cluster.nodes) {
        await node.kill();
        await trial.cluster.leader();
        await node.heal();
      }
      await sleep(BEYOND_TTL_MS);
      signal(stopped, 'SIGCONT');
      await sleep(RECOGNISED_MS);
      await trial.noteKept('afterRestarts', holders);
      await trial.switch('resume-leases');
      await sleep(BEYOND_TTL_MS);
      await trial.noteKept('liveAfterResume', holders);

      await trial.switch('pause-leases');
      await trial.cluster.fail('lease-expires');
      await trial.note('isTold', holders, (one) =>
        happensWithin(10_000, () => one.hasPrinted('lost')),
      );
    },
  );

  scenario(
    'a restarted program does not wait for its former self',
    ['restartHolds', 'holdsAfterEarlyKill', 'freedWithoutRestart'],
    async (trial) => {
      // Without a revocation, no start but the first would get the lock.
      const ttl = 600;
      await trial.switch('pause-leases');
      const first = await trial.start('lock', { ttl });
      await sleep(RECOGNISED_MS);
      signal(first, 'SIGSTOP');
      signal(first, 'SIGKILL');
      // An HTTP client can be recognised only by its process. The others are killed before that is known.
      const isHttp = ({ client }: Holder) => client === 'a gateway client';
      const second = await trial.start('lock', {
        ttl,
        onHolds: (one) => signal(isHttp(one) ? [] : [one], 'SIGKILL'),
      });
      await trial.note('restartHolds', second, (one) => one.hasPrinted('holds'));
      await sleep(RECOGNISED_MS);
      signal(second, 'SIGKILL');
      const third = await trial.start('lock', { ttl });
      await trial.note('holdsAfterEarlyKill', third, (one) => one.hasPrinted('holds'));
      await sleep(RECOGNISED_MS);
      signal(third, 'SIGKILL');
      const isFree = (one: Holder) =>
        happensWithin(10_000, async () => !(await trial.hasLock(one)));
      await trial.note('freedWithoutRestart', third, isFree);
    },
  );
});

import { exec } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Random } from '#base/prng.ts';
import type { TestDatabase } from '../../support/database-engines.ts';
import type { TestPostgres } from '../../support/postgres.ts';
import type { Recorder } from './recorder.ts';

/** Longer than a node's timeout for a database write. */
const FROZEN_MS = 11_000;

/** Returns the faults to inject into PostgreSQL and the nodes' connections to it. */
export function databaseFaults(
  postgres: TestPostgres,
  recorder: Recorder,
  random: Random,
): (() => Promise<void>)[] {
  const noted = (kind: string, harm: () => Promise<void>) => async () => {
    recorder.fault(kind, ['the database']);
    await harm();
  };
  const connections = () =>
    postgres.sql("SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'raftdeck%'");
  return [
    noted('database killed', async () => {
      await postgres.kill();
      await sleep(random.below(1_500));
      await postgres.start();
    }),
    noted('connections ended', () => endConnections(postgres, random)),
    // Statements sent to a frozen backend run when it resumes, possibly after the node has checked and written again.
    noted('servers of connections frozen', async () => {
      const frozen = connections().map(Number);
      const signal = (which: NodeJS.Signals) => {
        // A backend may have exited.
        for (const pid of frozen) if (isThere(pid)) process.kill(pid, which);
      };
      signal('SIGSTOP');
      await sleep(random.below(2) === 0 ? FROZEN_MS : random.below(1_000));
      signal('SIGCONT');
    }),
  ];
}

/**
 * Returns the faults for a server that the run has not started. TEST_DATABASE_FAULT is a shell command that breaks and repairs
 * it, for example by killing and restarting a worker. The command gets the database's URL in DATABASE_URL.
 */
export function engineFaults(
  database: TestDatabase,
  recorder: Recorder,
  random: Random,
): (() => Promise<void>)[] {
  const command = process.env.TEST_DATABASE_FAULT;
  const given = async (text: string) => {
    recorder.fault('TEST_DATABASE_FAULT', ['the database']);
    await promisify(exec)(text, { env: { ...process.env, DATABASE_URL: database.url } });
  };
  const ended = () => {
    recorder.fault('connections ended', ['the database']);
    return endConnections(database, random);
  };
  return command ? [() => given(command), ended, () => given(command)] : [ended];
}

async function endConnections(database: Pick<TestDatabase, 'sql'>, random: Random): Promise<void> {
  for (let times = 0; times < 10; times++) {
    database.sql(
      'SELECT pg_terminate_backend(pid) FROM pg_stat_activity ' +
        "WHERE application_name LIKE 'raftdeck%' AND datname = current_database()",
    );
    await sleep(random.below(100));
  }
}

function isThere(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

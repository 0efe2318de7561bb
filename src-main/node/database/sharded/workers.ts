/* Inspects the workers of Citus. The settings of a node's session do not reach them, so a node can only warn. */
import { CodedError } from '#base/errors.ts';
import { shardingMessage } from '#messages/sharding.ts';
import type { Session } from '../session.ts';
import { FROZEN_MS, RISKS, type Risk } from '../session-settings.ts';

const reset = (name: string, value: string) =>
  `run ALTER ROLE … SET ${name} = ${value} for the nodes' user`;

const timeoutRisk = (name: string, range: string): Risk => [
  `(SELECT setting::int FROM pg_settings WHERE name = '${name}') ${range}`,
  `has ${name} set, so requests can fail; ${reset(name, '0')}`,
];

const WORKER_RISKS: readonly Risk[] = [
  ...RISKS,
  [
    "current_setting('synchronous_commit') NOT IN ('on', 'remote_apply')",
    `has a synchronous_commit weaker than on, so a failover can lose acknowledged writes; ${reset('synchronous_commit', 'on')}`,
  ],
  timeoutRisk('statement_timeout', '> 0'),
  timeoutRisk('lock_timeout', '> 0'),
  timeoutRisk('transaction_timeout', '> 0'),
  timeoutRisk('idle_session_timeout', '> 0'),
  timeoutRisk('idle_in_transaction_session_timeout', `BETWEEN 1 AND ${FROZEN_MS - 1}`),
];

const PREPARED = 'SELECT count(*) FROM pg_prepared_xacts WHERE database = current_database()';

interface WorkerResult {
  address: string;
  isSuccess: boolean;
  /** The query's value, or else its error. */
  result: string;
}

async function hasCitus(session: Session): Promise<boolean> {
  const text = "SELECT 1 WHERE to_regclass('pg_catalog.pg_dist_local_group') IS NOT NULL";
  return (await session.run({ text })).length > 0;
}

/** Runs a query for one value on each worker, over a new connection. */
async function queryWorkers(session: Session, query: string): Promise<WorkerResult[]> {
  if (!(await hasCitus(session))) return [];
  const rows = await session.run({
    text: 'SELECT nodename, nodeport, success, result FROM run_command_on_workers($1)',
    values: [query],
  });
  return rows.map(([host, port, success, result]) => ({
    address: `${host}:${port}`,
    isSuccess: success === 't',
    result: result ?? '',
  }));
}

/** Returns a warning for each risky setting of each worker, and for each worker that could not be checked. */
export async function workerWarnings(session: Session): Promise<string[]> {
  const query = `SELECT json_build_array(${WORKER_RISKS.map(([condition]) => condition).join()})`;
  return (await queryWorkers(session, query)).flatMap(({ address, isSuccess, result }) => {
    if (!isSuccess) return `cannot check the settings of the worker ${address}: ${result}`;
    const applies: unknown[] = JSON.parse(result);
    return WORKER_RISKS.filter((_, i) => applies[i]).map(
      ([, risk]) => `the worker ${address} ${risk}`,
    );
  });
}

/** Returns false only if every server confirms that it has no prepared transaction. */
export async function mayHavePrepared(session: Session): Promise<boolean> {
  const [[own] = []] = await session.run({ text: PREPARED });
  const workers = await queryWorkers(session, PREPARED);
  return own !== '0' || workers.some(({ result }) => result !== '0');
}

export async function refuseWorker(session: Session): Promise<void> {
  if (!(await hasCitus(session))) return;
  const rows = await session.run({ text: 'SELECT 1 FROM pg_dist_local_group WHERE groupid <> 0' });
  if (rows.length === 0) return;
  throw new CodedError('DatabaseUnusable', shardingMessage('isWorker'), {
    hint: shardingMessage('isWorkerHint'),
  });
}

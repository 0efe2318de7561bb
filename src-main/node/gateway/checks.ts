import { errorMessage } from '#base/errors.ts';
import { AlarmType, RangeRequest } from '#proto/etcd/rpc.ts';
import type { Backend } from '../api/backend.ts';
import { apiError } from '../api/errors.ts';
import { MEMBER } from '../auth/types.ts';

/** A health check, which rejects with the reason for a failure. */
type Check = (backend: Backend) => Promise<void>;

/** The timeout of the linearizable read. etcd's default is 5 s plus two election timeouts. */
const READ_TIMEOUT_MS = 7_000;
const FIRST_KEY = RangeRequest.fromPartial({
  key: Buffer.from([0]),
  limit: 1,
  keysOnly: true,
  serializable: true,
});

async function readHere({ reads }: Backend): Promise<void> {
  await reads.keys(FIRST_KEY, () => MEMBER);
}

/** Always passes for a database-backed node, because restarting it cannot fix an unreachable database. */
async function readOwn(backend: Backend): Promise<void> {
  if (backend.isStateless !== true) await readHere(backend);
}

/** Runs a linearizable read with its own timeout, because an aborted read may never settle. */
export async function readWithQuorum(backend: Backend): Promise<void> {
  if (backend.status().leader === 0n) throw apiError('NoLeader');
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(apiError('Timeout')), READ_TIMEOUT_MS);
  const read = backend.linearizableRead(AbortSignal.timeout(READ_TIMEOUT_MS));
  await Promise.race([read, late.promise]).finally(() => clearTimeout(timer));
}

async function isUncorrupted({ state }: Backend): Promise<void> {
  if (state.alarms().some(({ alarm }) => alarm === AlarmType.CORRUPT)) {
    throw new Error('alarm activated: CORRUPT');
  }
}

async function isNoLearner({ isLearner }: Backend): Promise<void> {
  if (isLearner) throw new Error('not supported for learner');
}

/** The checks by etcd's names. A supervisor restarts the process if /livez fails; a load balancer routes by /readyz. */
export const CHECKS: Readonly<Record<string, Readonly<Record<string, Check>>>> = {
  '/livez': { serializable_read: readOwn },
  '/readyz': {
    data_corruption: isUncorrupted,
    serializable_read: readHere,
    linearizable_read: readWithQuorum,
    non_learner: isNoLearner,
  },
};

export interface CheckResult {
  ok: boolean;
  /** One line per check. */
  details: string;
}

export async function runChecks(
  backend: Backend,
  checks: readonly (readonly [string, Check])[],
): Promise<CheckResult> {
  const run = async ([name, check]: readonly [string, Check]) => {
    try {
      await check(backend);
      return `[+]${name} ok\n`;
    } catch (error) {
      return `[-]${name} failed: ${errorMessage(error)}\n`;
    }
  };
  const lines = await Promise.all(checks.map(run));
  return { ok: lines.every((line) => line.startsWith('[+]')), details: lines.join('') };
}

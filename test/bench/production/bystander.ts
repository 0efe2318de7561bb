import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import { KVService, LeaseService, MaintenanceService, PutRequest } from '#proto/etcd/rpc.ts';
import type { Address } from '../client/call.ts';
import { call } from './calls.ts';

const TTL_SECONDS = 2;
const EVERY_MS = 100;
const PUT = PutRequest.create({ key: Buffer.from('bystander') });

export interface Disturbance {
  slowestRenewalMs: number;
  /** Elections, failed calls and lost leases. */
  incidents: string[];
}

/** Runs `job` while another client puts, and renews a short lease at each member. */
export async function besideBystander(
  members: readonly Address[],
  job: () => Promise<void>,
): Promise<Disturbance> {
  const first = members[0] as Address;
  const termOf = async () => (await call(first, MaintenanceService.status, {})).raftTerm;
  const term = await termOf();
  const result: Disturbance = { slowestRenewalMs: 0, incidents: [] };
  let isDone = false;
  const repeat = async (action: () => Promise<unknown>) => {
    try {
      for (; !isDone; await sleep(EVERY_MS)) await action();
      await action();
    } catch (error) {
      result.incidents.push(errorMessage(error));
    }
  };
  const loops = [repeat(() => call(first, KVService.put, PUT))];
  for (const member of members) {
    const { ID } = await call(member, LeaseService.leaseGrant, { ID: 0n, TTL: TTL_SECONDS });
    const renew = async () => {
      const startedMs = performance.now();
      const { TTL } = await call(member, LeaseService.leaseKeepAlive, { ID });
      result.slowestRenewalMs = Math.max(result.slowestRenewalMs, performance.now() - startedMs);
      if (TTL <= 0) throw new Error('a lease was lost');
    };
    loops.push(repeat(renew));
  }
  try {
    await job();
  } finally {
    isDone = true;
    await Promise.all(loops);
  }
  if ((await termOf()) !== term) result.incidents.push('an election');
  return result;
}

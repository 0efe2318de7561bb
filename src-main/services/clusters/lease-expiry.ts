import { sleep, systemClock } from '#base/clock.ts';
import { leasePauseFile, setLeaseExpiryPaused } from '#base/lease-pause.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import { findUntold } from '#supervisor/lease-holders.ts';
import { unsupported } from '../session/protection.ts';
import type { Cluster } from './cluster.ts';

/** A node that does not respond in this time notices the change by polling the file. */
const LIMITS = { timeoutMs: 2_000 };
/** That takes a quarter of a second, and a node takes up to one to notify and identify a client that has just reconnected. */
const NOTICE_POLLS = 15;
const NOTICE_POLL_MS = 100;

/**
 * Pauses or resumes lease expiry, also in a stopped cluster. It resolves once the nodes have sent their clients the new
 * TTL, so that a client can be stopped immediately. Throws Unsupported.
 */
export async function pauseLeaseExpiry(cluster: Cluster, isPaused: boolean): Promise<Withdrawal> {
  const { folder, name } = cluster;
  if (folder === null) throw unsupported(name, 'leasePause');
  setLeaseExpiryPaused(leasePauseFile(folder), isPaused);
  const { endpoints } = cluster.connectionSettings();
  await Promise.allSettled(endpoints.map((url) => cluster.etcd.checkOwnServer(url, LIMITS)));
  if (isPaused) return {};
  for (let polls = 0; ; polls++) {
    const withdrawal = findUntold(folder);
    if (withdrawal.untoldClients === undefined || polls === NOTICE_POLLS) return withdrawal;
    await sleep(NOTICE_POLL_MS, systemClock);
  }
}

import { leasePauseFile, setLeaseExpiryPaused } from '#base/lease-pause.ts';
import { failuresMessage } from '#messages/failures.ts';
import { LEASE_PAUSE_FLAG } from '#supervisor/node-args.ts';
import { unsupported } from '../session/protection.ts';
import { failure } from '../shared/errors.ts';
import type { Cluster } from './cluster.ts';

/** Pauses or resumes lease expiry, also in a stopped cluster. Throws Unsupported, FailedPrecondition. */
export function pauseLeaseExpiry(cluster: Cluster, isPaused: boolean): void {
  const { supervisor, folder, name } = cluster;
  if (folder === null) throw unsupported(name, 'leasePause');
  const unaware = supervisor?.runningWithout(LEASE_PAUSE_FLAG) ?? [];
  if (isPaused && unaware.length > 0) {
    const names = unaware.join(', ');
    throw failure('FailedPrecondition', failuresMessage('pauseNeedsRestart', { names }));
  }
  setLeaseExpiryPaused(leasePauseFile(folder), isPaused);
}

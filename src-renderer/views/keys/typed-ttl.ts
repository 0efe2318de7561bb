import { MAX_TTL_SECONDS } from '#contract/leases/lease-time.ts';
import { parseInteger } from '#lib/text/whole-number.ts';

/** Returns undefined unless the keys get a new lease, and NaN for an invalid TTL. An existing lease takes precedence. */
export function parseTtl(ttl: string, lease: string): number | undefined {
  if (ttl.trim() === '' || lease.trim() !== '') return undefined;
  const seconds = parseInteger(ttl);
  return seconds >= 1 && seconds <= MAX_TTL_SECONDS ? seconds : Number.NaN;
}

import type { CallOutput } from '#contract/calls.ts';
import type { LeaseChoice } from '#contract/leases/leases.ts';
import { concurrencyFor, type Distance } from '../shared/distance.ts';
import { leaseToHex } from '../shared/ids.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { inParallel } from '../shared/parallel.ts';
import type { LeaseReader } from './lease-reader.ts';

/** The length of the list. Any other lease can be entered by its id. */
const MAX_CHOICES = 100;
const CONCURRENCY = 32;
/** Keys shown per lease, enough to recognize it. */
const SHOWN_KEYS = 2;

/** Returns leases for a picker, newest first. Generated ids increase with time. */
export async function leaseChoices(
  link: Distance,
  ids: readonly bigint[],
  reader: LeaseReader,
): Promise<CallOutput<'leases.choices'>> {
  const newest = ids.toSorted((a, b) => (a < b ? 1 : -1)).slice(0, MAX_CHOICES);
  const found = new Map<bigint, LeaseChoice>();
  await inParallel(newest, concurrencyFor(link, CONCURRENCY), async (id) => {
    const { response, hasKeys } = await reader.read(id, true);
    const time = leaseTimeOf(response);
    if (time === null) return;
    found.set(id, {
      id: leaseToHex(id) ?? '0',
      ...time,
      keyCount: hasKeys ? response.keys.length : null,
      keys: response.keys.slice(0, SHOWN_KEYS),
    });
  });
  const leases = newest.flatMap((id) => found.get(id) ?? []);
  return { leases, total: ids.length };
}

/** etcd visits every key to count them, and writes wait meanwhile. This many take it about 15 ms. */
export const MANY_KEYS = 20_000;
/** A smaller database holds at most a few times MANY_KEYS. */
const SMALL_BYTES = 4 * 1024 * 1024;

/** Returns whether all keys can be counted freely, judging by the last count or, without one, by the members' sizes. */
export function hasFewKeys(
  lastCount: number | null,
  members: readonly { dbSizeInUseBytes: number | null }[],
): boolean {
  if (lastCount !== null) return lastCount <= MANY_KEYS;
  return members.every(({ dbSizeInUseBytes }) => (dbSizeInUseBytes ?? 0) < SMALL_BYTES);
}

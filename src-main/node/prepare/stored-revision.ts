/** Reads the revision of stopped nodes from their data folders, which needs no quorum and no login. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { readCompaction } from '../bolt/from-etcd.ts';
import { BoltFile } from '../bolt/reader.ts';
import { LmdbStateStore } from '../storage/lmdb-store.ts';
import { decodeApplied, META_APPLIED } from '../storage/schema/meta.ts';
import { readU64 } from '../storage/schema/numbers.ts';

/** Returns 0 if no folder has data. A damaged folder is skipped, but if no other has data, this throws. */
export async function highestRevision(dataDirs: readonly string[]): Promise<number> {
  const results = await Promise.allSettled(dataDirs.map(revisionIn));
  const highest = Math.max(0, ...results.map((one) => ('value' in one ? one.value : 0)));
  const failed = results.find((one) => one.status === 'rejected');
  if (highest > 0 || failed === undefined) return highest;
  const cause = errorMessage(failed.reason);
  throw new Error(`cannot read the old revision (${cause}); reset without raising the revision`);
}

async function revisionIn(dataDir: string): Promise<number> {
  const database = join(dataDir, 'member', 'snap', 'db');
  if (existsSync(database)) {
    const file = await BoltFile.open(database);
    return revisionOfFile(file).finally(() => file.close());
  }
  const stateDir = join(dataDir, 'member', 'state');
  if (!existsSync(stateDir)) return 0;
  const store = await LmdbStateStore.open(stateDir);
  try {
    const applied = store.get('meta', META_APPLIED);
    return applied === undefined ? 0 : decodeApplied(applied).revision;
  } finally {
    await store.close();
  }
}

export async function revisionOfFile(file: BoltFile): Promise<number> {
  let last = 1;
  for await (const { key } of file.rows('key')) last = readU64(key, 0);
  return Math.max(last, (await readCompaction(file)).scheduled);
}

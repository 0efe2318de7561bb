/** Reads the state of stopped nodes from their data folders, which needs no quorum and no login. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { AUTH_BUCKET, AUTH_ENABLED } from '../bolt/etcd-schema.ts';
import { readCompaction } from '../bolt/from-etcd.ts';
import { BoltFile } from '../bolt/reader.ts';
import { LmdbStateStore } from '../storage/lmdb-store.ts';
import { decodeAccess, META_ACCESS } from '../storage/schema/access.ts';
import { decodeApplied, META_APPLIED } from '../storage/schema/meta.ts';
import { readU64 } from '../storage/schema/numbers.ts';

interface StoredState {
  revision: number;
  isAuthEnabled: boolean;
}

const NO_DATA: StoredState = { revision: 0, isAuthEnabled: false };

/** Returns the state of the newest nodes. A damaged folder is skipped, but if no other has data, this throws. */
export async function inspectData(dataDirs: readonly string[]): Promise<StoredState> {
  const results = await Promise.allSettled(dataDirs.map(stateIn));
  const states = results.map((one) => ('value' in one ? one.value : NO_DATA));
  const revision = Math.max(0, ...states.map((state) => state.revision));
  const failed = results.find((one) => one.status === 'rejected');
  if (revision === 0 && failed !== undefined) {
    const cause = errorMessage(failed.reason);
    throw new Error(`cannot read the old revision (${cause}); reset without raising the revision`);
  }
  const isAuthEnabled = states.some((state) => state.revision === revision && state.isAuthEnabled);
  return { revision, isAuthEnabled };
}

async function stateIn(dataDir: string): Promise<StoredState> {
  const database = join(dataDir, 'member', 'snap', 'db');
  if (existsSync(database)) {
    const file = await BoltFile.open(database);
    return stateOfFile(file).finally(() => file.close());
  }
  const stateDir = join(dataDir, 'member', 'state');
  if (!existsSync(stateDir)) return NO_DATA;
  const store = await LmdbStateStore.open(stateDir);
  try {
    const applied = store.get('meta', META_APPLIED);
    const revision = applied === undefined ? 0 : decodeApplied(applied).revision;
    const access = store.get('meta', META_ACCESS);
    return { revision, isAuthEnabled: access !== undefined && decodeAccess(access).enabled };
  } finally {
    await store.close();
  }
}

async function stateOfFile(file: BoltFile): Promise<StoredState> {
  let isAuthEnabled = false;
  for await (const { key, value } of file.rows(AUTH_BUCKET)) {
    if (key.toString() === AUTH_ENABLED) isAuthEnabled = value[0] === 1;
  }
  return { revision: await revisionOfFile(file), isAuthEnabled };
}

export async function revisionOfFile(file: BoltFile): Promise<number> {
  let last = 1;
  for await (const { key } of file.rows('key')) last = readU64(key, 0);
  return Math.max(last, (await readCompaction(file)).scheduled);
}

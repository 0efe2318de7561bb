import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LmdbStateStore } from '../../storage/lmdb-store.ts';
import type { StateStore } from '../../storage/types.ts';
import { MemoryStore } from './memory-store.ts';

/** A store location that a test can reopen. */
export interface StoreHome {
  open(): Promise<StateStore>;
  /** Closes the store and opens it again. */
  reopen(): Promise<StateStore>;
  dispose(): Promise<void>;
}

/** The same tests run on both stores: the arrays are the reference, and LMDB with its overlay is the real one. */
export const STORE_KINDS: readonly { name: string; home(): Promise<StoreHome> }[] = [
  { name: 'memory', home: async () => memoryHome() },
  { name: 'LMDB', home: lmdbHome },
];

function memoryHome(): StoreHome {
  let store = new MemoryStore();
  return {
    open: async () => store,
    reopen: async () => {
      store = store.reopened();
      return store;
    },
    dispose: async () => {},
  };
}

async function lmdbHome(): Promise<StoreHome> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-state-'));
  // Frequent flushes expose differences between the overlay and the file.
  const options = { flushRows: 16, flushDelayMs: 1 };
  let store: LmdbStateStore | undefined;
  const reopen = async (): Promise<StateStore> => {
    await store?.close();
    store = await LmdbStateStore.open(dir, options);
    return store;
  };
  return {
    open: reopen,
    reopen,
    dispose: async () => {
      await store?.close();
      await rm(dir, { recursive: true, force: true });
    },
  };
}

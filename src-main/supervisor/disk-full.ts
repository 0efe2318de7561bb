import { statfs } from 'node:fs/promises';

const MIB = 1024 * 1024;
/**
 * A node needs this much free space to start, or this share of a small disk. Raftdeck's node rejects writes much
 * earlier.
 */
const MIN_BYTES = 16 * MIB;
const MIN_SHARE = 0.05;

/** Returns whether a folder's disk has too little free space for a node. Returns false if that is unknown. */
export async function isDiskFull(dir: string): Promise<boolean> {
  try {
    const { bavail, blocks, bsize } = await statfs(dir);
    return bavail * bsize < Math.min(MIN_BYTES, blocks * bsize * MIN_SHARE);
  } catch {
    return false;
  }
}

import { statfs } from 'node:fs/promises';

/** The statfs(2) types of network file systems. */
const LINUX_TYPES: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x517b, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0xff534d42, 'SMB'],
  [0x5346414f, 'AFS'],
  [0x01021997, '9p'],
  [0x00c36400, 'Ceph'],
  [0x0bd00bd0, 'Lustre'],
]);

export type FileSystemType = (dir: string) => Promise<number>;

/** Returns the kind of network file system that a folder is on, or null if it is local or unknown. */
export async function networkFolder(
  dir: string,
  typeOf: FileSystemType = async (path) => (await statfs(path)).type,
  platform: NodeJS.Platform = process.platform,
): Promise<string | null> {
  if (platform === 'win32') return dir.startsWith('\\\\') ? 'SMB' : null;
  if (platform !== 'linux') return null;
  try {
    return LINUX_TYPES.get((await typeOf(dir)) >>> 0) ?? null;
  } catch {
    return null;
  }
}

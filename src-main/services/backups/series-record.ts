/** Remembers facts about each backup of a series in `backups/origins/HASH.json`, so that a run need not read old backups for them. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import { checkSnapshotFile, nullIfDamaged } from '../snapshots/check.ts';
import { originSchema } from './origins.ts';

interface Facts {
  origin?: SnapshotOrigin | undefined;
  /** The number of keys without a lease. */
  permanentKeys?: number | undefined;
  /** Where the file system of the backup was mounted, unless it was the root file system. */
  mountPoint?: string | undefined;
}

/** Until 0.12.0, an entry was only the origin. */
const factsSchema = z.union([
  originSchema.transform((origin) => ({ origin })),
  z.object({
    origin: originSchema.optional(),
    permanentKeys: z.number().optional(),
    mountPoint: z.string().optional(),
  }),
]);

export class SeriesRecord {
  readonly #file: string;
  readonly #dir: string;
  /** By file name, with the latest backup last. */
  readonly #facts: Map<string, Facts>;

  private constructor(file: string, dir: string, facts: Record<string, Facts>) {
    this.#file = file;
    this.#dir = dir;
    this.#facts = new Map(Object.entries(facts));
  }

  /** A missing or invalid record is empty, because the backups can also be compared by their contents. */
  static async read(dataDir: string, series: string): Promise<SeriesRecord> {
    const id = createHash('sha256').update(series).digest('hex').slice(0, 16);
    const file = join(dataDir, 'backups', 'origins', `${id}.json`);
    const facts = await readFile(file, 'utf8')
      .then((text) => z.record(z.string(), factsSchema).parse(JSON.parse(text)))
      .catch(() => ({}));
    return new SeriesRecord(file, dirname(series), facts);
  }

  /** Returns what has become of the folder of the latest backup, or null if it is still there. */
  async findLostFolder(): Promise<'missing' | 'unmounted' | null> {
    const [name, facts] = [...this.#facts].at(-1) ?? [];
    if (name === undefined || existsSync(join(this.#dir, name))) return null;
    // The folder may also exist below the mount point, as after a script's `mkdir -p`.
    if (facts?.mountPoint !== undefined && !(await isMountPoint(facts.mountPoint)))
      return 'unmounted';
    return existsSync(this.#dir) ? null : 'missing';
  }

  async add(backup: string, facts: Pick<Facts, 'origin' | 'permanentKeys'>): Promise<void> {
    const mountPoint = await findMountPoint(await realpath(this.#dir));
    this.#facts.set(basename(backup), { ...facts, mountPoint });
    await this.#save();
  }

  originOf(backup: string): SnapshotOrigin | undefined {
    return this.#facts.get(basename(backup))?.origin;
  }

  /** Reads the backup if its count is not recorded yet. A damaged backup counts as empty. */
  async countPermanentKeys(backup: string, signal?: AbortSignal): Promise<number> {
    const facts = this.#facts.get(basename(backup));
    if (facts?.permanentKeys !== undefined) return facts.permanentKeys;
    const contents = await checkSnapshotFile(backup, signal).catch(nullIfDamaged);
    const permanentKeys = contents?.permanentKeys ?? 0;
    this.#facts.set(basename(backup), { ...facts, permanentKeys });
    await this.#save();
    return permanentKeys;
  }

  /** Omits the backups that were deleted. A backup also succeeds without a writable data folder. */
  async #save(): Promise<void> {
    try {
      const names = (await readdir(this.#dir)).filter((name) => this.#facts.has(name)).sort();
      const facts = Object.fromEntries(names.map((name) => [name, this.#facts.get(name)]));
      await mkdir(dirname(this.#file), { recursive: true, mode: 0o700 });
      await writeFileAtomic(this.#file, `${JSON.stringify(facts)}\n`);
    } catch {
      // The next run then reads the backups instead.
    }
  }
}

async function findMountPoint(path: string): Promise<string | undefined> {
  if (dirname(path) === path) return undefined;
  return (await isMountPoint(path)) ? path : findMountPoint(dirname(path));
}

/** Returns false for a path that does not exist. */
function isMountPoint(path: string): Promise<boolean> {
  return Promise.all([stat(path), stat(dirname(path))]).then(
    ([folder, parent]) => folder.dev !== parent.dev,
    () => false,
  );
}

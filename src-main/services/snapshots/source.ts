// Describes where an opened snapshot came from, so that it can be reopened. Nothing of its contents is stored.
import { stat } from 'node:fs/promises';
import { z } from 'zod';
import { systemErrorCode } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { orElse } from '#base/or-else.ts';
import type { LostSnapshot } from '#contract/snapshots/info.ts';

const schema = z.object({
  path: z.string(),
  entry: z.string().optional(),
  openedFrom: z.string().optional(),
  isUpload: z.boolean(),
  fileBytes: z.number(),
  modifiedMs: z.number(),
});

export type SnapshotSource = z.infer<typeof schema>;

/** Returns null if the text is damaged. */
export function parseSource(text: string): SnapshotSource | null {
  return orElse(() => schema.parse(JSON.parse(text)), null);
}

/** Returns why the file is not the one that was opened. Null leaves any other problem to the attempt to open it. */
export async function whyLost(source: SnapshotSource): Promise<LostSnapshot['reason'] | null> {
  if (source.isUpload) return 'uploaded';
  try {
    const { size, mtimeMs } = await stat(expandHome(source.path));
    return size === source.fileBytes && mtimeMs === source.modifiedMs ? null : 'changed';
  } catch (error) {
    return systemErrorCode(error) === 'ENOENT' ? 'missing' : null;
  }
}

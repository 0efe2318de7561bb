import { z } from 'zod';

/** etcd's two auto-compaction flags: keep history for a duration ("12h") or for a number of revisions ("1000"). */
export const autoCompaction = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z.literal('periodic'),
    retention: z.string().regex(/^[1-9]\d{0,5}[smh]$/, 'a duration such as 30m or 1h'),
  }),
  z.strictObject({
    mode: z.literal('revision'),
    retention: z.string().regex(/^[1-9]\d{0,11}$/, 'a number of revisions'),
  }),
]);

export type AutoCompaction = z.infer<typeof autoCompaction>;

export interface AutoCompactionView {
  setting: AutoCompaction | null;
  /** The nodes that still run with the previous setting, in restart order. */
  waiting: string[];
  /** The rolling restart was interrupted, because the app quit or a node did not come back. */
  isCut: boolean;
}

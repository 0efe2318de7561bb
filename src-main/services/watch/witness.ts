/** The evidence of the history that `keys watch --resume` keeps in its position file, between two runs. */
import { z } from 'zod';
import { orElse } from '#base/or-else.ts';
import { type WatchEventView, type Witness, witnessSchema } from '#contract/watch/watch.ts';
import { valueHash } from '#remote/watch/watch-evidence.ts';
import { originSchema } from '../backups/origins.ts';

/** The form in which a position file stores the witness. */
const evidenceSchema = z.object({
  /** The position and the key range that the witness describes. A user may change either. */
  next: z.number(),
  range: z.string(),
  witness: witnessSchema,
  origin: originSchema.optional(),
});
export type Evidence = z.output<typeof evidenceSchema>;

export function afterEvents(before: Witness, events: readonly WatchEventView[]): Witness {
  const newest = events.at(-1);
  if (newest === undefined) return before;
  const created = events.filter((one) => one.createRevision === one.modRevision).length;
  const deleted = events.filter(({ type }) => type === 'delete').length;
  return {
    ...before,
    count: before.count === null ? null : before.count + created - deleted,
    last: {
      key: Buffer.from(newest.key).toString('base64'),
      revision: newest.modRevision,
      valueHash: newest.type === 'put' ? valueHash(newest.value ?? new Uint8Array()) : null,
    },
  };
}

/** Returns null if the text is not valid evidence. */
export function parseEvidence(json: string): Evidence | null {
  return orElse(() => evidenceSchema.parse(JSON.parse(json)), null);
}

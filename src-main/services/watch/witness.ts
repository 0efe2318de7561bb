/**
 * What a watch knows about its keys at its position. A wiped or restored cluster can have the same ID, term and
 * revision, but then its keys at that revision differ.
 */
import { z } from 'zod';
import type { RangeState, WatchEventView } from '#contract/watch/watch.ts';
import { originSchema } from '../backups/origins.ts';
import { valueHash } from './history-evidence.ts';

const witnessSchema = z.object({
  /** The number of keys, or null if it is unknown. */
  count: z.number().nullable(),
  /** The newest change, if it is known. The key is in base64, and a deletion has no hash. */
  last: z
    .object({ key: z.string(), revision: z.number(), valueHash: z.string().nullable() })
    .nullable(),
});
export type Witness = z.output<typeof witnessSchema>;

/** The form in which a position file stores the witness. */
const evidenceSchema = z.object({
  /** The position and the key range that the witness describes. A user may change either. */
  next: z.number(),
  range: z.string(),
  witness: witnessSchema,
  origin: originSchema.optional(),
});
export type Evidence = z.output<typeof evidenceSchema>;

export const NO_WITNESS: Witness = { count: null, last: null };

export function witnessOf({ count, newest }: RangeState): Witness {
  if (newest === null) return { count, last: null };
  const { key, modRevision: revision, valueHash } = newest;
  return { count, last: { key: Buffer.from(key).toString('base64'), revision, valueHash } };
}

export function afterEvents(before: Witness, events: readonly WatchEventView[]): Witness {
  const newest = events.at(-1);
  if (newest === undefined) return before;
  const created = events.filter((one) => one.createRevision === one.modRevision).length;
  const deleted = events.filter(({ type }) => type === 'delete').length;
  return {
    count: before.count === null ? null : before.count + created - deleted,
    last: {
      key: Buffer.from(newest.key).toString('base64'),
      revision: newest.modRevision,
      valueHash: newest.type === 'put' ? valueHash(newest.value ?? new Uint8Array()) : null,
    },
  };
}

/** `state` is what the server has at the witness's revision, with the key of its last change. */
export function contradicts({ count, last }: Witness, state: RangeState): boolean {
  if (count !== null && state.count !== null && count !== state.count) return true;
  if (last === null) return false;
  if (state.newest !== null && state.newest.modRevision > last.revision) return true;
  if (last.valueHash === null) return state.witness !== null;
  return state.witness?.modRevision !== last.revision || state.witness.valueHash !== last.valueHash;
}

/** Returns null if the text is not valid evidence. */
export function parseEvidence(json: string): Evidence | null {
  try {
    return evidenceSchema.parse(JSON.parse(json));
  } catch {
    return null;
  }
}

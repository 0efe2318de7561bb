import { readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { orElse } from '#base/or-else.ts';
import { Sequencer } from '#base/sequencer.ts';
import { suspectsOf } from '../rules/diverged.ts';
import type { Comparison, MemberSnapshot } from '../rules/observations.ts';

const stored = z.object({
  schemaVersion: z.literal(1),
  unixMs: z.number(),
  clusterId: z.string(),
  method: z.enum(['hashes', 'revisions']),
  isEqual: z.literal(false),
  revision: z.number(),
  memberIds: z.array(z.string()),
  minorityIds: z.array(z.string()),
});

/** Holds the last conclusive comparison. A difference is saved to a file, so that it outlasts the app or the command. */
export class ComparisonRecord {
  /** Why the last attempt had no result. */
  error: string | null = null;
  readonly #file: string | undefined;
  readonly #writes = new Sequencer();
  /** undefined until the file has been read. */
  #comparison: Comparison | null | undefined;

  constructor(file: string | undefined) {
    this.#file = file;
  }

  /** Returns null if the comparison was made in another cluster, as before a restore. */
  of(clusterId: string | null): Comparison | null {
    if (this.#comparison === undefined) this.#comparison = this.#read();
    return this.#comparison?.clusterId === clusterId ? this.#comparison : null;
  }

  /** Equal data clears a difference only if it covers every member that was suspected. Rejects if it cannot be saved. */
  async record(comparison: Comparison, members: readonly MemberSnapshot[]): Promise<void> {
    const before = this.of(comparison.clusterId);
    const suspects = before === null ? [] : suspectsOf(before, members);
    const isCovered = suspects.every(({ id }) => comparison.memberIds.includes(id ?? ''));
    if (comparison.isEqual && !isCovered) return;
    this.#comparison = comparison;
    this.error = null;
    const file = this.#file;
    if (file === undefined) return;
    await this.#writes.take(async () => {
      if (comparison.isEqual) {
        await cleanUp(file);
        return;
      }
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      await writeFileAtomic(file, `${JSON.stringify({ schemaVersion: 1, ...comparison })}\n`);
    });
  }

  #read(): Comparison | null {
    const file = this.#file;
    if (file === undefined) return null;
    // Without a record the check counts as skipped, never as passed.
    return orElse(() => stored.parse(JSON.parse(readFileSync(file, 'utf8'))), null);
  }
}

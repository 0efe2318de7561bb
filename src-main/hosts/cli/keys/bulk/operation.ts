/** Runs a bulk operation: shows its progress, prints its result, and suggests how to resume or undo it. */

import { CodedError, hasCode } from '#base/errors.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { StreamInput } from '#contract/streams.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../../output/output.ts';
import { Shutdown } from '../../shutdown.ts';
import { suggest } from '../../suggested-command.ts';
import type { Target } from '../../target/cluster.ts';
import { StatusLine } from './status-line.ts';
import { type DownloadFlag, UNCHECKED_DELETIONS, withUndoHistory } from './undo-history.ts';

type OperationStream =
  'keys.bulkRun' | 'keys.importRun' | 'history.revert' | 'keys.bulkUndo' | 'keys.resume';

export interface OperationPlan extends DownloadFlag {
  /** The number of writes in the preview. Only a preview can show that there is nothing to do. */
  total?: number;
  /** Without a preview: the most writes that the operation can have made in the end, if that is known. */
  maxWrites?: number | undefined;
  /** Writes per key. A move writes twice. */
  places: 1 | 2;
  /** The past participle for the result, such as "deleted". */
  done: string;
  /** The number of keys that the flags exclude, such as existing keys without --overwrite. */
  skipped: number;
  /** Additional fields for --json. */
  details?: object | undefined;
  /** Receives an error that interrupts the operation, for a caller that has more to report before it fails. */
  onError?: ((error: unknown) => void) | undefined;
}

/** Resolves with exit code 0 only if no key was skipped. An error is thrown after the partial result is printed. */
export async function runOperation<N extends OperationStream>(
  target: Target,
  name: N,
  input: StreamInput<N>,
  plan: OperationPlan,
  flags: { json?: true },
  output: Output,
): Promise<number> {
  if (plan.total === 0) return nothingDone(plan, flags, output);
  const { last, error } = await followToEnd(target, name, input, plan, output);
  const summary = `${outcomeText(last.changed / plan.places, plan.done, last.deleted)}\n`;
  const outcome = outcomeOf(last, plan);
  output.out(flags.json === true ? jsonLine({ ...outcome, ...plan.details }) : summary);
  // Skipped oversized keys are reported after all other keys were processed. An undo keeps them for a resume instead.
  const isAtEnd =
    error instanceof CodedError &&
    error.code === 'TooLarge' &&
    last.uncertain === 0 &&
    last.tooLarge !== undefined;
  // The undo of a save that is rejected for a conflict leaves no operation to resume.
  const isRejected = hasCode(error, 'Conflict') && last.changed === 0;
  output.err(
    nextSteps(isAtEnd || isRejected ? { ...outcome, ended: 'done' } : outcome, target.again),
  );
  if (error !== null) {
    if (plan.onError === undefined) throw error;
    plan.onError(error);
  }
  return last.ended === 'done' && countSkipped(outcome) + plan.skipped === 0
    ? EXIT_OK
    : EXIT_FAILURE;
}

/** An undo deletes the keys that the operation created, so they are not reported as restored. */
export function outcomeText(keys: number, done: string, deleted = 0, tense = ''): string {
  const parts = deleted === 0 ? [] : [`${countKeys(deleted)} ${tense}deleted`];
  if (keys > deleted || keys === 0) parts.unshift(`${countKeys(keys - deleted)} ${tense}${done}`);
  return parts.join(', ');
}

function nothingDone(
  { skipped, done, details }: OperationPlan,
  { json }: { json?: true },
  output: Output,
): number {
  const outcome = { id: null, ended: 'done', changed: 0, conflicts: 0, ...details };
  output.out(json === true ? jsonLine(outcome) : `0 keys ${done}\n`);
  return skipped === 0 ? EXIT_OK : EXIT_FAILURE;
}

/** Ctrl-C cancels the operation between two transactions. Throws if the operation could not start. */
async function followToEnd<N extends OperationStream>(
  target: Target,
  name: N,
  input: StreamInput<N>,
  plan: OperationPlan,
  output: Output,
): Promise<{ last: BulkProgress; error: unknown }> {
  const { client, clusterId, again } = target;
  const status = new StatusLine(output);
  const shutdown = new Shutdown();
  let last: BulkProgress | undefined;
  const cancel = async () => {
    if (last !== undefined) await client.call('keys.bulkCancel', { clusterId, id: last.id });
  };
  // If the app does not respond, the stream reports that too.
  shutdown.requested.then(cancel).catch(() => {});
  // The journal is on disk, so the operation can be resumed even after a forced exit.
  void shutdown.forced.then(() => {
    status.clear();
    output.err(
      last === undefined
        ? `The operation may have started. To check, run: ${suggest(['keys', 'operations'], again)}\n`
        : nextSteps(outcomeOf(last, plan), again),
    );
    process.exit(EXIT_FAILURE);
  });
  let error: unknown = null;
  const follow = (request: StreamInput<N>) => {
    last = undefined;
    status.clear();
    return client.follow(name, request, async (item) => {
      const isFirst = last === undefined;
      last = item as BulkProgress;
      if (isFirst && shutdown.isRequested) await cancel();
      const { changed } = last;
      status.show(
        `${countKeys(changed / plan.places)} ${plan.done}`,
        changed,
        plan.total ?? plan.maxWrites,
      );
      return false;
    });
  };
  try {
    if (name !== 'keys.bulkUndo' && name !== 'keys.resume') await follow(input);
    else {
      const undo = { ...plan, id: (input as StreamInput<'keys.resume'>).id };
      await withUndoHistory(target, undo, output, (ifExpensive) =>
        follow({ ...input, ifExpensive }),
      );
    }
  } catch (thrown) {
    error = thrown;
  } finally {
    shutdown.dispose();
    status.clear();
  }
  if (last === undefined) throw error ?? new Error('the app did not report on the operation');
  return { last, error };
}

/** The result of an operation in keys, as --json prints it. */
export interface Outcome
  extends Pick<
    BulkProgress,
    'id' | 'ended' | 'changed' | 'conflicts' | 'revision' | 'leaseEnded' | 'canUndo'
  > {
  /** The most keys that may have changed besides `changed`, or null if there is no bound. */
  uncertain: number | null;
  deleted: number | undefined;
  tooLarge: number | undefined;
  unverified: number | undefined;
  mayRestoreDeleted: true | undefined;
}

/** Without a final report, the operation may have made any of its remaining writes. */
export function outcomeOf(
  progress: BulkProgress,
  { places, total, maxWrites = total }: Pick<OperationPlan, 'places' | 'total' | 'maxWrites'>,
): Outcome {
  const { id, ended, conflicts, revision, leaseEnded, deleted, tooLarge } = progress;
  const remaining = maxWrites === undefined ? null : Math.max(0, maxWrites - progress.changed);
  const writes = ended === null ? remaining : progress.uncertain;
  const [changed, uncertain] = [progress.changed / places, writes && Math.ceil(writes / places)];
  const canUndo = progress.canUndo || uncertain !== 0;
  return {
    id,
    ended,
    changed,
    conflicts,
    uncertain,
    revision,
    leaseEnded,
    canUndo,
    deleted,
    tooLarge,
    unverified: progress.unverified && progress.unverified / places,
    mayRestoreDeleted: progress.mayRestoreDeleted,
  };
}

export function nextSteps(outcome: Outcome, again: string): string {
  const { id, ended, uncertain, unverified, canUndo } = outcome;
  const command = (verb: string) => suggest(['keys', verb, id], again);
  const skipped = countSkipped(outcome);
  const more = uncertain === null ? 'More keys' : `Up to ${countKeys(uncertain)} more`;
  return [
    uncertain === 0 ? '' : `${more} may have changed. Resuming or undoing checks which did.\n`,
    unverified === undefined
      ? ''
      : `This count may be wrong by up to ${countKeys(unverified)}, because a response was lost and the history is compacted or too long.\n`,
    outcome.mayRestoreDeleted ? UNCHECKED_DELETIONS : '',
    skipped === 0
      ? ''
      : `Skipped ${countKeys(skipped)}. For the reasons, run: ${command('operations')}\n`,
    ended === 'done' ? '' : `The operation was interrupted. To resume, run: ${command('resume')}\n`,
    canUndo ? `To undo, run: ${command('undo')}\n` : '',
  ].join('');
}

function countSkipped({ conflicts, leaseEnded, tooLarge = 0 }: Outcome): number {
  return conflicts + leaseEnded + tooLarge;
}

export function countKeys(count: number): string {
  return count === 1 ? '1 key' : `${count} keys`;
}

/** Runs a bulk operation: shows its progress, prints its result, and suggests how to resume or undo it. */
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { StreamInput } from '#contract/streams.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../../output/output.ts';
import { Shutdown } from '../../shutdown.ts';
import { jsonLine } from '../read.ts';
import type { Target } from '../target/cluster.ts';

type OperationStream = 'keys.bulkRun' | 'keys.importRun' | 'keys.bulkUndo' | 'keys.goOn';

export interface OperationPlan {
  /** The number of writes, if it is known. */
  total?: number;
  /** Writes per key. A move writes twice. */
  places: 1 | 2;
  /** The past participle for the result, such as "deleted". */
  done: string;
  /** The number of keys that the flags exclude, such as existing keys without --overwrite. */
  kept: number;
  /** Additional fields for --json. */
  details?: object | undefined;
  /** Receives an error that interrupts the operation, for a caller that has more to report before it fails. */
  onError?: ((error: unknown) => void) | undefined;
}

const SHOW_EVERY_MS = 100;

/** A progress line that is redrawn in place. It prints nothing unless stderr is a terminal. */
export class StatusLine {
  readonly #output: Output;
  #shownAtMs = Number.NEGATIVE_INFINITY;

  constructor(output: Output) {
    this.#output = output;
  }

  show(what: string, done: number, total: number | undefined): void {
    if (!process.stderr.isTTY || performance.now() - this.#shownAtMs < SHOW_EVERY_MS) return;
    this.#shownAtMs = performance.now();
    const share = total ? `, ${Math.floor((100 * done) / total)} %` : '';
    this.#output.progress?.(what + share);
  }

  clear(): void {
    if (this.#shownAtMs > 0) this.#output.progress?.('');
  }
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
  const keys = last.changed / plan.places;
  const summary = `${outcomeText(keys, plan.done, last.deleted)}\n`;
  output.out(
    flags.json === true ? jsonLine({ ...outcomeJson(last, keys), ...plan.details }) : summary,
  );
  output.err(nextSteps(last, target.again));
  if (error !== null) {
    if (plan.onError === undefined) throw error;
    plan.onError(error);
  }
  const { ended, conflicts, leaseEnded } = last;
  const others = conflicts + leaseEnded + plan.kept;
  return ended === 'done' && others === 0 ? EXIT_OK : EXIT_FAILURE;
}

/** An undo deletes the keys that the operation created, so they are not reported as restored. */
export function outcomeText(keys: number, done: string, deleted = 0, tense = ''): string {
  const parts = deleted === 0 ? [] : [`${countKeys(deleted)} ${tense}deleted`];
  if (keys > deleted || keys === 0) parts.unshift(`${countKeys(keys - deleted)} ${tense}${done}`);
  return parts.join(', ');
}

function nothingDone(
  { kept, done, details }: OperationPlan,
  { json }: { json?: true },
  output: Output,
): number {
  const outcome = { id: null, ended: 'done', changed: 0, conflicts: 0, ...details };
  output.out(json === true ? jsonLine(outcome) : `0 keys ${done}\n`);
  return kept === 0 ? EXIT_OK : EXIT_FAILURE;
}

/** Ctrl-C cancels the operation between two transactions. Throws if the operation could not start. */
async function followToEnd<N extends OperationStream>(
  { client, clusterId }: Target,
  name: N,
  input: StreamInput<N>,
  plan: OperationPlan,
  output: Output,
): Promise<{ last: BulkProgress; error: unknown }> {
  const status = new StatusLine(output);
  const shutdown = new Shutdown();
  let last: BulkProgress | undefined;
  const cancel = async () => {
    if (last !== undefined) await client.call('keys.bulkCancel', { clusterId, id: last.id });
  };
  void shutdown.requested.then(cancel);
  // The journal is on disk, so the operation can be resumed even after a forced exit.
  void shutdown.forced.then(() => process.exit(EXIT_FAILURE));
  let error: unknown = null;
  try {
    await client.follow(name, input, async (item) => {
      const isFirst = last === undefined;
      last = item as BulkProgress;
      if (isFirst && shutdown.isRequested) await cancel();
      const { changed } = last;
      status.show(`${countKeys(changed / plan.places)} ${plan.done}`, changed, plan.total);
      return false;
    });
  } catch (thrown) {
    error = thrown;
  } finally {
    shutdown.dispose();
    status.clear();
  }
  if (last === undefined) throw error ?? new Error('the app did not report on the operation');
  return { last, error };
}

export function outcomeJson(progress: BulkProgress, changed: number) {
  const { id, ended, conflicts, uncertain, revision, leaseEnded, canUndo, deleted } = progress;
  return { id, ended, changed, conflicts, uncertain, revision, leaseEnded, canUndo, deleted };
}

export function nextSteps(
  { id, ended, conflicts, uncertain, canUndo, leaseEnded }: BulkProgress,
  again: string,
): string {
  const command = (verb: string) => `raftdeck keys ${verb} ${id}${again}`;
  const others = conflicts + leaseEnded;
  // Without a final report, it is unknown how many writes were in flight.
  const more = ended === null ? 'More keys' : uncertain > 0 && `Up to ${countKeys(uncertain)} more`;
  return [
    more ? `${more} may have changed. Resuming or undoing checks which did.\n` : '',
    others === 0
      ? ''
      : `Skipped ${countKeys(others)}. For the reasons, run: ${command('operations')}\n`,
    ended === 'done' ? '' : `The operation was interrupted. To resume, run: ${command('resume')}\n`,
    canUndo ? `To undo, run: ${command('undo')}\n` : '',
  ].join('');
}

export function countKeys(count: number): string {
  return count === 1 ? '1 key' : `${count} keys`;
}

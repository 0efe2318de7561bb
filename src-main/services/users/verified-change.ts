/**
 * Applies a change of users, roles or access control, and reads it back before it reports success. etcd has no
 * transactions for these calls, and it acknowledges some requests that have no effect.
 */
import { errorMessage } from '../../base/errors.ts';
import { Sequencer } from '../../base/sequencer.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { RemoteError } from '../../remote/errors.ts';
import { failure } from '../shared/errors.ts';

/** One request of a change. */
export interface Step<State> {
  send(): Promise<unknown>;
  /** Decides from the state whether a request whose response was lost has been applied. */
  isApplied(state: State): boolean;
}

export interface Change<State> {
  steps: readonly Step<State>[];
  /** Reads the affected state from the cluster. */
  read(): Promise<State>;
  isComplete(state: State): boolean;
  /** Returns a clause for error messages, such as "user mia now has no roles". */
  describe(state: State): string;
  /** The next step for the user if the change fails. */
  hint?: string;
}

const queues = new WeakMap<EtcdConnection, Sequencer>();

/** Runs `plan` and the change that it returns. Changes on one connection run one at a time. */
export function applyChange<State>(
  etcd: EtcdConnection,
  plan: () => Change<State> | Promise<Change<State>>,
): Promise<void> {
  const queue = queues.get(etcd) ?? new Sequencer();
  queues.set(etcd, queue);
  return queue.take(async () => {
    const change = await plan();
    for (const [index, step] of change.steps.entries()) {
      await step.send().catch((error: unknown) => recover(change, step, index, error));
    }
    await verify(change);
  });
}

/** Returns if the step was applied despite the error. Otherwise throws an error that describes the state. */
async function recover<State>(
  change: Change<State>,
  step: Step<State>,
  index: number,
  error: unknown,
): Promise<void> {
  if (!(error instanceof RemoteError)) throw error;
  const mayBeApplied = error.outcome === 'unknown';
  if (index === 0 && !mayBeApplied) throw error;
  let message = 'the current state could not be read';
  try {
    const state = await change.read();
    if (mayBeApplied && step.isApplied(state)) return;
    message = change.describe(state);
  } catch {
    // The error of the step is the more useful one.
  }
  const hint = change.hint ?? 'Check the current state, then repeat the change.';
  throw failure(
    error.code,
    `the change stopped at step ${index + 1} of ${change.steps.length} (${error.message}): ${message}`,
    hint,
  );
}

async function verify<State>(change: Change<State>): Promise<void> {
  const state = await change.read().catch((error: unknown) => {
    throw failure(
      error instanceof RemoteError ? error.code : 'Unavailable',
      `the cluster acknowledged the change, but reading it back failed: ${errorMessage(error)}`,
      'Check the current state before you rely on the change.',
    );
  });
  if (change.isComplete(state)) return;
  throw failure(
    'FailedPrecondition',
    `the change did not take effect: ${change.describe(state)}`,
    change.hint ?? 'Check whether another client changed it, then repeat the change.',
  );
}

/**
 * Applies a change of users, roles or authentication, and reads it back before it reports success. etcd has no
 * transactions for these calls, and it acknowledges some requests that have no effect.
 */

import { errorText } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { Sequencer } from '#base/sequencer.ts';
import { featuresMessage } from '#messages/features.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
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
  describe(state: State): Text;
  /** The next step for the user if the change fails. */
  hint?: Text;
}

const queues = new WeakMap<EtcdConnection, Sequencer>();

/** Runs `plan` and the change that it returns. Changes on one connection run one at a time. */
export function applyChange<State>(
  etcd: EtcdConnection,
  plan: () => Change<State> | Promise<Change<State>>,
): Promise<void> {
  const queue = queues.getOrInsertComputed(etcd, () => new Sequencer());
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
  let current: Text = featuresMessage('stateUnreadable');
  try {
    const state = await change.read();
    if (mayBeApplied && step.isApplied(state)) return;
    current = change.describe(state);
  } catch {
    // The error of the step is the more useful one.
  }
  const hint = change.hint ?? featuresMessage('checkStateAndRepeat');
  throw failure(
    error.code,
    featuresMessage('changeStopped', {
      n: index + 1,
      total: change.steps.length,
      cause: errorText(error),
      state: current,
    }),
    hint,
  );
}

async function verify<State>(change: Change<State>): Promise<void> {
  const state = await change.read().catch((error: unknown) => {
    throw failure(
      error instanceof RemoteError ? error.code : 'Unavailable',
      featuresMessage('readBackFailed', { cause: errorText(error) }),
      featuresMessage('checkStateFirst'),
    );
  });
  if (change.isComplete(state)) return;
  throw failure(
    'FailedPrecondition',
    featuresMessage('changeIneffective', { cause: change.describe(state) }),
    change.hint ?? featuresMessage('checkOtherClient'),
  );
}

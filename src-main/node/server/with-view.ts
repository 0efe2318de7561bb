import { CodedError } from '#base/errors.ts';
import { nodeError } from '../errors.ts';
import type { StateStore, StateView } from '../storage/types.ts';

/**
 * Runs `work` on a view of the current state. Throws TooManyRequests, which the client may retry, if the store has no
 * free view or the state is replaced in the meantime.
 */
export async function withView<T>(
  store: StateStore,
  work: (view: StateView) => Promise<T>,
): Promise<T> {
  let view: StateView | undefined;
  try {
    view = await store.openView();
    return await work(view);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    if (error.code === 'StateBusy') throw nodeError('TooManyRequests');
    throw error.code === 'StateClosed' ? nodeError('Stopped') : error;
  } finally {
    view?.end();
  }
}

import type { Disposable } from '#base/disposable.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { featuresMessage } from '#messages/features.ts';
import { failure } from '../shared/errors.ts';

type Work = 'snapshot' | 'defragment';

const REFUSALS: Readonly<Record<Work, (name: string) => Error>> = {
  snapshot: (name) =>
    failure(
      'FailedPrecondition',
      featuresMessage('beingDefragmented', { name }),
      featuresMessage('snapshotAfterwards'),
    ),
  defragment: (name) =>
    failure(
      'FailedPrecondition',
      featuresMessage('snapshotInProgress', { name }),
      featuresMessage('waitForSnapshot'),
    ),
};

/**
 * Keeps snapshots and defragmentation of the same member mutually exclusive. Defragmentation waits for snapshot
 * readers, and the member does not respond to anything in the meantime.
 */
export class MemberWork {
  readonly #running = new Set<{ memberId: string | null; work: Work }>();
  readonly #onChange: () => void;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  isRunning(work: Work, memberId: string | null): boolean {
    return [...this.#running].some((one) => one.work === work && one.memberId === memberId);
  }

  /**
   * Registers the work until the result is disposed. Throws FailedPrecondition while the other kind of work is running.
   */
  begin(work: Work, { memberId, name }: Pick<NodeView, 'memberId' | 'name'>): Disposable {
    const other = work === 'snapshot' ? 'defragment' : 'snapshot';
    if (this.isRunning(other, memberId)) throw REFUSALS[work](name);
    const entry = { memberId, work };
    this.#running.add(entry);
    this.#onChange();
    return {
      dispose: () => {
        if (this.#running.delete(entry)) this.#onChange();
      },
    };
  }
}

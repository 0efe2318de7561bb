import type { NodeView } from '#contract/overview/overview.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { featuresMessage } from '#messages/features.ts';

type Unreachable = StorageView['unreachable'][number];

/** Explains why a member reports no size. Only a local process can be known to be stopped. */
export function unreachableReason({
  name,
  memberId,
  error,
  process,
  reach,
}: NodeView): Unreachable {
  if (process !== null && process.pid === null)
    return { name, error: featuresMessage('notRunning').text, why: 'stopped' };
  if (process?.state === 'paused') return { name, error: 'paused', why: 'paused' };
  if (process !== null && error === null) return { name, error: 'starting', why: 'starting' };
  if (reach === 'refuses')
    return { name, error: featuresMessage('statusDenied').text, why: 'refuses' };
  // Only a member that has never started has no name.
  if (reach === 'unseen' && name === memberId) {
    return { name, error: featuresMessage('notStarted').text, why: 'notStarted' };
  }
  if (reach === 'unseen')
    return { name, error: featuresMessage('notRoutable').text, why: 'unseen' };
  return { name, error: error ?? featuresMessage('noResponse').text };
}

/** Lets tests see on which side of a threshold the code ran. Without a subscriber, it costs one comparison. */
import { channel } from 'node:diagnostics_channel';

export const THRESHOLD_CHANNEL = 'raftdeck:threshold';

export interface ThresholdSide {
  name: string;
  isBeyond: boolean;
}

const sides = channel(THRESHOLD_CHANNEL);

/**
 * Returns `isBeyond`, a condition on a size, count or period at which the caller switches to another method. Each name
 * needs a row in test/thresholds/table.ts.
 */
export function crosses(name: string, isBeyond: boolean): boolean {
  if (sides.hasSubscribers) sides.publish({ name, isBeyond } satisfies ThresholdSide);
  return isBeyond;
}

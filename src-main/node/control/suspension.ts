import type { Clock } from '#base/clock.ts';
import type { LastPausedMs } from '#base/lease-pause.ts';
import type { Logger } from '#base/logger.ts';

const BEAT_MS = 1_000;
/** A timer that is this late shows that the process did not run, as when the computer slept. */
const SUSPENDED_MS = 5_000;

/**
 * Returns when the process last resumed from a suspension. The clock runs during sleep on macOS, so every lease would
 * otherwise expire before its client, which slept too, could renew it.
 */
export function followSuspensions(clock: Clock, logger: Logger): LastPausedMs {
  let beatAtMs = clock.nowMs();
  let resumedAtMs = Number.NEGATIVE_INFINITY;
  // A lease's timer may fire before the next beat, so every caller checks.
  const check = (): number => {
    const nowMs = clock.nowMs();
    if (nowMs - beatAtMs > SUSPENDED_MS) {
      resumedAtMs = nowMs;
      const seconds = Math.round((nowMs - beatAtMs) / 1_000);
      logger.info('resumed after a suspension; the leases are extended', { seconds });
    }
    beatAtMs = nowMs;
    return resumedAtMs;
  };
  const beat = (): void => {
    check();
    clock.setTimer(BEAT_MS, beat);
  };
  beat();
  return check;
}

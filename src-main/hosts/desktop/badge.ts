import type { ClusterSummary } from '../../contract/clusters/summary.ts';

/** Counts the clusters that cannot accept writes: they have an alarm, no quorum or no database. */
export function alarmedClusters(
  clusters: readonly Pick<ClusterSummary, 'alarms' | 'health'>[],
): number {
  return clusters.filter(
    ({ alarms, health }) => alarms.length > 0 || health === 'noQuorum' || health === 'noDatabase',
  ).length;
}

/** The --danger-fill colour in the BGRA order of Windows bitmaps. */
const RED = [0x2a, 0x30, 0xb3, 0xff];

/** Draws a dot for the taskbar icon on Windows, which cannot show a number. */
export function alarmDot(pixels: number): Buffer {
  const bitmap = Buffer.alloc(pixels * pixels * RED.length);
  const middle = (pixels - 1) / 2;
  for (let at = 0; at < pixels * pixels; at++) {
    const distance = Math.hypot((at % pixels) - middle, Math.floor(at / pixels) - middle);
    if (distance <= pixels / 2) bitmap.set(RED, at * RED.length);
  }
  return bitmap;
}

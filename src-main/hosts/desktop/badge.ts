import type { ClusterSummary } from '#contract/clusters/summary.ts';

export type BadgeSeverity = 'critical' | 'warning';

export type Diagnosed = Pick<ClusterSummary, 'health' | 'findings'>;

/** Returns the severity of a cluster's worst problem. An unreachable cluster has none, because this machine may be offline. */
export function severityOf({ health, findings = [] }: Diagnosed): BadgeSeverity | null {
  if (health === 'noQuorum' || health === 'noDatabase') return 'critical';
  if (health === 'unreachable' || findings.length === 0) return null;
  return findings.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning';
}

/** Returns the number of clusters that have a problem, and the worst severity among them. */
export function badgeOf(clusters: readonly Diagnosed[]): {
  count: number;
  severity: BadgeSeverity | null;
} {
  const all = clusters.flatMap((cluster) => severityOf(cluster) ?? []);
  return { count: all.length, severity: all.includes('critical') ? 'critical' : (all[0] ?? null) };
}

/** Red and amber, in the BGRA order of Windows bitmaps. */
const COLORS: Readonly<Record<BadgeSeverity, readonly number[]>> = {
  critical: [0x2a, 0x30, 0xb3, 0xff],
  warning: [0x00, 0x8f, 0xd9, 0xff],
};

/** Draws a dot for the taskbar icon on Windows, which cannot show a number. */
export function badgeDot(pixels: number, severity: BadgeSeverity): Buffer {
  const color = COLORS[severity];
  const bitmap = Buffer.alloc(pixels * pixels * color.length);
  const middle = (pixels - 1) / 2;
  for (let at = 0; at < pixels * pixels; at++) {
    const distance = Math.hypot((at % pixels) - middle, Math.floor(at / pixels) - middle);
    if (distance <= pixels / 2) bitmap.set(color, at * color.length);
  }
  return bitmap;
}

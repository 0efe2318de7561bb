const UNITS_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};
const PART = /(\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h)/gy;

/** Longer text is rejected before parsing, because a long run of digits makes the pattern slow. */
const MAX_CHARS = 100;

/** Parses a duration as Go does, such as 1h30m, .5s or 0. Returns null for a negative duration and any other text. */
export function parseDurationMs(text: string): number | null {
  if (/^[+-]?0$/.test(text)) return 0;
  if (text.length > MAX_CHARS) return null;
  const unsigned = text.replace(/^\+/, '');
  const parts = [...unsigned.matchAll(PART)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== unsigned) return null;
  return parts.reduce((sum, [, n, unit = '']) => sum + Number(n) * (UNITS_MS[unit] as number), 0);
}

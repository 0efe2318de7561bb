import type { Language } from '#lib/format.ts';

const UNITS_MS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

/** Formats an age in its largest unit: "3 hours ago". Returns null below a minute, because revision times are approximate. */
export function timeAgo(ageMs: number, language: Language): string | null {
  const [unit, unitMs] = UNITS_MS.find(([, ms]) => ageMs >= ms) ?? [];
  if (unit === undefined) return null;
  return new Intl.RelativeTimeFormat(language).format(-Math.floor(ageMs / unitMs), unit);
}

/** Formats numbers and times consistently: with separators, a space before the unit, and no false precision. */

export { formatSize as formatBytes } from '#common/sizes.ts';

export type Language = 'en' | 'zh';

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

const UNITS: Readonly<Record<Language, { s: string; min: string; h: string; d: string }>> = {
  en: { s: 's', min: 'min', h: 'h', d: 'd' },
  zh: { s: '秒', min: '分钟', h: '小时', d: '天' },
};

/** Created once, because creating a formatter per number dominates the rendering time of a list. */
const INTEGERS = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });

/** 48211 as "48,211". */
export function formatInteger(value: number): string {
  return INTEGERS.format(Math.round(value));
}

/** A ratio as a percentage: 0.0021 as "0.2%". */
export function formatPercent(ratio: number): string {
  const percent = ratio * 100;
  return `${percent < 10 ? percent.toFixed(1) : Math.round(percent)}%`;
}

/** Short times: "0.4 ms", "12 ms", "1.4 s". */
export function formatLatency(ms: number): string {
  if (ms < 10) return `${ms.toFixed(1)} ms`;
  if (ms < SECOND_MS) return `${Math.round(ms)} ms`;
  return `${(ms / SECOND_MS).toFixed(1)} s`;
}

/** Spans in at most two units: "42 s", "3 min 17 s", "2 h 5 min", "3 d 4 h". */
export function formatDuration(ms: number, language: Language = 'en'): string {
  const units = UNITS[language];
  const total = Math.max(0, ms);
  const join = (a: number, unitA: string, b: number, unitB: string) =>
    b === 0 ? `${a} ${unitA}` : `${a} ${unitA} ${b} ${unitB}`;
  const seconds = Math.floor(total / SECOND_MS);
  if (total < MINUTE_MS) return `${seconds} ${units.s}`;
  const minutes = Math.floor(total / MINUTE_MS);
  if (total < HOUR_MS) return join(minutes, units.min, seconds % 60, units.s);
  const hours = Math.floor(total / HOUR_MS);
  if (total < DAY_MS) return join(hours, units.h, minutes % 60, units.min);
  return join(Math.floor(total / DAY_MS), units.d, hours % 24, units.h);
}

const ROUGH_UNITS = [
  ['days', DAY_MS],
  ['hours', HOUR_MS],
  ['minutes', MINUTE_MS],
  ['seconds', SECOND_MS],
] as const;

/** Expresses a span in one unit. The `nearest` value suits an estimate: from 10 on, it is a multiple of 5. */
export function roundDuration(
  ms: number,
  rounding: 'down' | 'nearest',
): { count: number; unit: (typeof ROUGH_UNITS)[number][0] } {
  const [unit, unitMs] = ROUGH_UNITS.find(([, size]) => ms >= size) ?? ['seconds', SECOND_MS];
  const exact = Math.max(0, ms) / unitMs;
  if (rounding === 'down') return { count: Math.floor(exact), unit };
  const step = exact < 10 ? 1 : 5;
  const count = step * Math.round(exact / step);
  // 58 minutes round to 60, which is one hour.
  const carried = roundDuration(count * unitMs, 'down');
  return carried.unit === unit ? { count, unit } : carried;
}

/** Formats an outage, which lasts tenths of a second for an election but can last minutes. */
export function formatGap(ms: number, language: Language): string {
  return ms < 10 * SECOND_MS ? formatLatency(ms) : formatDuration(ms, language);
}

/** Formats a TTL. A negative TTL is shown as 0, so the caller must label an expired lease. */
export function formatTtl(seconds: number, language: Language = 'en'): string {
  return formatDuration(Math.max(0, seconds) * SECOND_MS, language);
}

/** "14:07:30". */
export function formatClock(atMs: number): string {
  const date = new Date(atMs);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(pad2).join(':');
}

/** "14:07:30.118": for logs and events. */
export function formatClockMs(atMs: number): string {
  return `${formatClock(atMs)}.${String(new Date(atMs).getMilliseconds()).padStart(3, '0')}`;
}

/** "UTC+5:30": the time zone in which a time is formatted. */
export function formatZone(atMs: number): string {
  const minutes = -new Date(atMs).getTimezoneOffset();
  if (minutes === 0) return 'UTC';
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `UTC${minutes < 0 ? '−' : '+'}${hours}${rest === 0 ? '' : `:${pad2(rest)}`}`;
}

/** "2026-11-22 14:07:30". */
export function formatDateTime(atMs: number): string {
  const date = new Date(atMs);
  const day = [date.getFullYear(), pad2(date.getMonth() + 1), pad2(date.getDate())].join('-');
  return `${day} ${formatClock(atMs)}`;
}

/** Formats a time, and adds the date unless it is today. */
export function formatWhen(atMs: number, nowMs: number): string {
  const isToday = new Date(atMs).toDateString() === new Date(nowMs).toDateString();
  return isToday ? formatClock(atMs) : formatDateTime(atMs);
}

function pad2(value: number): string {
  return String(value).padStart(2, '0');
}

/** Joins sentences with a space, or without one after Chinese punctuation. */
export function joinSentences(...sentences: readonly string[]): string {
  const join = (first: string, next: string) =>
    first === '' || next === '' || /[。！？]$/.test(first) ? first + next : `${first} ${next}`;
  return sentences.reduce(join, '');
}

/** Formats the version of a key. 0 means that it has none, as for a deletion, or that the server does not count them. */
export function formatVersion(version: number): string {
  return version === 0 ? '–' : formatInteger(version);
}

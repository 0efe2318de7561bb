import { describe, expect, it, vi } from 'vitest';
import {
  formatBytes,
  formatClock,
  formatClockMs,
  formatDateTime,
  formatDuration,
  formatInteger,
  formatLatency,
  formatPercent,
  formatTtl,
  formatWhen,
  formatZone,
  roundDuration,
} from './format.ts';

describe('number formatting', () => {
  it.each([
    [0, '0'],
    [999, '999'],
    [48_211, '48,211'],
    [Number.MAX_SAFE_INTEGER, '9,007,199,254,740,991'],
  ])('formats the integer %d', (value, text) => expect(formatInteger(value)).toBe(text));

  it.each([
    [0, '0 B'],
    [412, '412 B'],
    [999, '999 B'],
    [1_000, '1.0 KiB'],
    [2_150, '2.1 KiB'],
    [31_744, '31 KiB'],
    [1_023 * 1_024, '1.0 MiB'],
    [3.4 * 1_024 ** 2, '3.4 MiB'],
    [2 * 1_024 ** 3, '2.00 GiB'],
  ])('formats %d bytes', (value, text) => expect(formatBytes(value)).toBe(text));

  it('formats percentages', () => {
    expect(formatPercent(0.0021)).toBe('0.2%');
    expect(formatPercent(0.41)).toBe('41%');
  });

  it('formats latencies in milliseconds or seconds', () => {
    expect(formatLatency(0.42)).toBe('0.4 ms');
    expect(formatLatency(12.4)).toBe('12 ms');
    expect(formatLatency(1_430)).toBe('1.4 s');
  });
});

describe('duration formatting', () => {
  it.each([
    [-5, '0 s'],
    [41_900, '41 s'],
    [60_000, '1 min'],
    [197_000, '3 min 17 s'],
    [7_500_000, '2 h 5 min'],
    [273_600_000, '3 d 4 h'],
  ])('formats %d ms', (ms, text) => expect(formatDuration(ms)).toBe(text));

  it('uses Chinese units for the Chinese language', () => {
    expect(formatDuration(197_000, 'zh')).toBe('3 分钟 17 秒');
    expect(formatTtl(41, 'zh')).toBe('41 秒');
  });

  it('shows a negative TTL as zero', () => expect(formatTtl(-1)).toBe('0 s'));
});

describe('time formatting', () => {
  const at = new Date(2026, 10, 22, 4, 7, 3, 9).getTime();

  it('uses local time', () => {
    expect(formatClock(at)).toBe('04:07:03');
    expect(formatClockMs(at)).toBe('04:07:03.009');
    expect(formatDateTime(at)).toBe('2026-11-22 04:07:03');
  });

  it('includes the date for another day', () => {
    expect(formatWhen(at, at + 3_600_000)).toBe('04:07:03');
    expect(formatWhen(at, at + 86_400_000)).toBe('2026-11-22 04:07:03');
  });
});

it.each([
  [59_000, 'down', '59 seconds'],
  [119_000, 'down', '1 minutes'],
  [294_000, 'nearest', '5 minutes'],
  [37 * 60_000, 'nearest', '35 minutes'],
  [58 * 60_000, 'nearest', '1 hours'],
  [23 * 3_600_000, 'nearest', '1 days'],
] as const)('rounds %i ms %s to one unit', (ms, rounding, expected) => {
  const { count, unit } = roundDuration(ms, rounding);
  expect(`${count} ${unit}`).toBe(expected);
});

it.each([
  [0, 'UTC'],
  [-480, 'UTC+8'],
  [210, 'UTC−3:30'],
])('names the zone that is %i minutes behind UTC as %s', (minutes, name) => {
  const offset = vi.spyOn(Date.prototype, 'getTimezoneOffset').mockReturnValue(minutes);
  const zone = formatZone(0);
  offset.mockRestore();
  expect(zone).toBe(name);
});

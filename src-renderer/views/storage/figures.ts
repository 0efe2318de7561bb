/** The sentence and the four figures that summarise a cluster's storage. */

import { NEAR_MS, nearMs } from '#common/storage/forecast.ts';
import { quotaUse } from '#common/storage/quota-warning.ts';
import { readableRevisions } from '#common/storage/reclaim.ts';
import type { Figure } from '#components/Figures.svelte';
import { splitUnit } from '#components/figure-unit.ts';
import type { Forecast, StorageView } from '#contract/storage/view.ts';
import { formatBytes, formatInteger, roundDuration } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { Sentence } from '#lib/view.ts';
import type { figureMessages } from './figure-messages.ts';
import { alarmsOf, fullest, gauges, hasFreeSpace, hasMixedQuotas } from './quota.ts';
import type { Reclaimable } from './usage/reclaim-estimate.ts';

type Lookup = MessageLookup<typeof figureMessages.en>;
type Content = Omit<Figure, 'id' | 'label'>;

const MINUTE_MS = 60_000;
const SECONDS_PER_HOUR = 3_600;
/** A trend is extrapolated to at most this many times the observed period: one hour for each minute. */
const MAX_EXTRAPOLATION = 60;

/** Returns the time until the database is full, if the measurements are long enough to support it. */
export function supportedMs(trend: Forecast): number | null {
  return trend.kind === 'hits' && trend.inMs <= horizonMs(trend.observedMs) ? trend.inMs : null;
}

/** A time that causes a warning is always shown. */
function horizonMs(observedMs: number): number {
  return Math.max(NEAR_MS, MAX_EXTRAPOLATION * observedMs);
}

export function sentenceOf(view: StorageView, w: Lookup): Sentence {
  const plain = (lead: string, rest = ''): Sentence => ({ lead, rest, tone: 'plain' });
  if (alarmsOf(view, 'CORRUPT').length > 0) {
    return { lead: w('sayCorrupt'), rest: '', tone: 'danger' };
  }
  if (alarmsOf(view, 'NOSPACE').length > 0) {
    const lead = w(hasFreeSpace(view) ? 'sayBlocked' : 'sayFull');
    return { lead, rest: w('sayFullText'), tone: 'danger' };
  }
  const most = fullest(gauges(view));
  if (most === null) return plain(w('sayNoSizes'));
  if (view.store === 'database') return plain(w('sayDatabase'));
  if (most.quotaBytes === null)
    return plain(w('sayNoQuota', { size: formatBytes(most.sizeBytes) }));
  const rest = w('sayLimit');
  if (most.level === 'danger') return { lead: w('sayDanger'), rest, tone: 'danger' };
  if (most.level === 'warn') return { lead: w('sayWarn'), rest, tone: 'warn' };
  if (nearMs(view.forecast) !== null) return { lead: w('sayFilling'), rest, tone: 'warn' };
  const unchecked = [
    ...view.unreachable.filter(({ why }) => why !== 'notStarted'),
    ...view.members.filter(({ quotaBytes }) => quotaBytes === null),
  ];
  const names = unchecked.map(({ name }) => name).join(', ');
  const caveat = unchecked.length === 0 ? '' : w('sayUnchecked', { names });
  if (view.forecast.kind === 'tooEarly') return plain(w('sayMeasuring'), caveat);
  if (view.forecast.kind === 'compacted' && !view.forecast.hasRepeated) {
    return plain(w(view.forecast.isInferred ? 'sayInferred' : 'sayCompactedOnce'), caveat);
  }
  return plain(w(unchecked.length === 0 ? 'sayFine' : 'sayPartly'), caveat);
}

export function figuresOf(view: StorageView, reclaimable: Reclaimable, w: Lookup): Figure[] {
  const isOnDatabase = view.store === 'database';
  const figure = (id: string, label: string, content: () => Content): Figure => ({
    id,
    label,
    testid: `storage-${id}`,
    ...(view.members.length === 0 ? { value: null } : content()),
  });
  return [
    figure(isOnDatabase ? 'database' : 'quota', w('used'), () => used(view, w)),
    figure('reclaimable', w('reclaimable'), () => ({
      ...reclaimableAmount(reclaimable, w),
      note: reclaimableNote(reclaimable, isOnDatabase, w),
      title: w('reclaimableTitle'),
    })),
    figure('forecast', w('untilFull'), () => untilFull(view, w)),
    figure('compaction', w('lastCompaction'), () => lastCompaction(view, w)),
  ];
}

function used(view: StorageView, w: Lookup): Content {
  const most = fullest(gauges(view));
  const use = quotaUse(view.members);
  const size = formatBytes(most?.sizeBytes ?? 0);
  if (view.store === 'database') return { ...splitUnit(size), note: w('usedDatabase') };
  if (use === null || most?.quotaBytes == null) return { ...splitUnit(size), note: w('noQuota') };
  const quota = formatBytes(most.quotaBytes);
  const isSameUnit = splitUnit(size).unit === splitUnit(quota).unit;
  const unit = w('usedOf', { size: isSameUnit ? splitUnit(size).value : size, quota });
  return {
    value: use.percent === 0 ? '<1%' : `${use.percent}%`,
    unit,
    tone: use.level === 'normal' ? 'plain' : use.level,
    meter: { value: most.sizeBytes / most.quotaBytes, valueText: unit },
    note: hasMixedQuotas(view) ? w('usedOn', { name: most.name }) : undefined,
  };
}

function reclaimableAmount({ bytes, isLowerBound }: Reclaimable, w: Lookup): Content {
  if (bytes === null) return { value: null };
  const prefix = bytes === 0 ? undefined : w(isLowerBound ? 'atLeast' : 'about');
  return { prefix, ...splitUnit(formatBytes(bytes)) };
}

function reclaimableNote(
  { bytes, isLowerBound, historyBytes, freeBytes }: Reclaimable,
  isOnDatabase: boolean,
  w: Lookup,
): string {
  if (historyBytes === null) return w(bytes === null ? 'unscanned' : 'freeOnly');
  if (isOnDatabase) return w('historyDatabase');
  if (freeBytes === null) return w(bytes === null ? 'unreported' : 'historyOnly');
  const parts = isLowerBound ? 'partsAtLeast' : 'parts';
  return w(parts, { history: formatBytes(historyBytes), free: formatBytes(freeBytes) });
}

function untilFull(view: StorageView, w: Lookup): Content {
  if (alarmsOf(view, 'NOSPACE').length > 0) {
    return {
      value: w(hasFreeSpace(view) ? 'blocked' : 'full'),
      tone: 'danger',
      note: w('alarmed'),
    };
  }
  if (view.store === 'database') return { value: null, note: w('databaseNoQuota') };
  const trend = view.forecast;
  if (trend.kind === 'noQuota') return { value: null, note: w('noQuota') };
  if (trend.kind === 'tooEarly') return { value: null, note: w('measuring') };
  if (trend.kind === 'full') return { value: w('full'), tone: 'danger', note: w('atQuota') };
  const span = durationText(trend.overMs, w);
  if (trend.kind === 'notGrowing') return { value: w('flat'), note: w('measured', { span }) };
  const basis = { rate: rateText(trend.bytesPerHour, w), span };
  if (trend.kind === 'compacted') {
    if (trend.hasRepeated) return { value: w('stable'), note: w('rateCompacted', basis) };
    const value = w('unconfirmed');
    if (!trend.isInferred) return { value, note: w('rateCompactedOnce', basis) };
    return { value, note: w('rateInferred', basis), title: w('inferredTitle') };
  }
  const note = w(trend.isNet ? 'rateNet' : 'rate', basis);
  if (supportedMs(trend) === null) {
    const time = durationText(horizonMs(trend.observedMs), w);
    return { prefix: w('atLeast'), ...splitUnit(time), note, title: w('farTitle', { time }) };
  }
  return {
    prefix: w(trend.inMs < MINUTE_MS ? 'under' : 'about'),
    ...splitUnit(durationText(Math.max(MINUTE_MS, trend.inMs), w, 'nearest')),
    tone: nearMs(trend) === null ? 'plain' : 'warn',
    note,
  };
}

function lastCompaction(view: StorageView, w: Lookup): Content {
  const { compactRevision, compactedAtMs = null } = view;
  if (compactRevision === null) return { value: null, note: w('compactionUnknown') };
  const note = w('kept', { n: readableRevisions(view) ?? 0 });
  if (compactRevision === 0) return { value: w('never'), note };
  if (compactedAtMs === null) {
    const value = formatInteger(compactRevision);
    return { prefix: w('toRevision'), value, note, title: w('undated') };
  }
  const ageMs = view.atMs - compactedAtMs;
  if (ageMs < MINUTE_MS) return { value: w('justNow'), note };
  return { ...splitUnit(w('ago', { time: durationText(ageMs, w) })), note };
}

/** Formats a rate per second, or per hour if it is less than a byte per second. */
function rateText(bytesPerHour: number, w: Lookup): string {
  return bytesPerHour < SECONDS_PER_HOUR
    ? w('perHour', { size: formatBytes(bytesPerHour) })
    : w('perSecond', { size: formatBytes(bytesPerHour / SECONDS_PER_HOUR) });
}

function durationText(ms: number, w: Lookup, rounding: 'down' | 'nearest' = 'down'): string {
  const { count, unit } = roundDuration(ms, rounding);
  return w(`span_${unit}`, { n: count });
}

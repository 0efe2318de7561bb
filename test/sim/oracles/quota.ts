import type { History, Operation } from '../history.ts';
import { describeOperation } from './describe.ts';
import { effectsOf, isKv } from './effects.ts';
import { Findings, type Violation } from './violation.ts';

/**
 * Checks that no put is accepted after another was rejected with NoSpace, or after the NOSPACE alarm was applied, until
 * a client may have requested to disarm it. A full member raises the alarm before it rejects a put. A put that overlaps
 * either end of that period may be ordered on either side.
 */
export function checkQuota(history: History): Violation[] {
  const findings = new Findings('quota');
  checkRefusals(history.operations, findings);
  for (const { from, until } of alarmed(history)) {
    for (const operation of history.operations) {
      if (!isKv(operation) || operation.invokedMs <= from || operation.returnedMs >= until)
        continue;
      if (!effectsOf(operation).some(({ type }) => type === 'put')) continue;
      const message = `accepted while NOSPACE was raised, ${from} to ${until} ms: ${describeOperation(operation)}`;
      findings.add('no put past an alarm', message, [operation.id]);
    }
  }
  return findings.list;
}

/** Checks only until the first disarm, after which a lagging member may still reject puts because of the old alarm. */
function checkRefusals(operations: readonly Operation[], findings: Findings): void {
  const disarms = operations.filter(({ kind }) => kind === 'alarmDisarm');
  const until = Math.min(...disarms.map(({ invokedMs }) => invokedMs));
  const refusals = operations.filter(({ outcome }) => !outcome.ok && outcome.code === 'NoSpace');
  const from = Math.min(...refusals.map(({ returnedMs }) => returnedMs));
  for (const operation of operations) {
    if (!isKv(operation) || operation.invokedMs <= from || operation.returnedMs >= until) continue;
    if (!effectsOf(operation).some(({ type }) => type === 'put')) continue;
    const message = `accepted after one was refused at ${from} ms: ${describeOperation(operation)}`;
    findings.add('no put past a refusal', message, [operation.id]);
  }
}

/**
 * Returns the periods in which the alarm was certainly active. It is part of the state once one member has applied it.
 */
function alarmed({ observations, operations }: History): { from: number; until: number }[] {
  const disarms = operations
    .filter((one): one is Operation & { kind: 'alarmDisarm' } => one.kind === 'alarmDisarm')
    .map(({ invokedMs, returnedMs, outcome }) => ({
      invokedMs,
      // A disarm without a response may take effect at any later time.
      endedMs: outcome.ok ? returnedMs : Number.POSITIVE_INFINITY,
      never: !outcome.ok && outcome.error === 'definite',
    }))
    .filter(({ never }) => !never);
  const spans: { from: number; until: number }[] = [];
  let until = Number.NEGATIVE_INFINITY;
  for (const { atMs, alarms } of [...observations].sort((a, b) => a.atMs - b.atMs)) {
    if (atMs < until || !alarms.some(({ alarm }) => alarm === 'NOSPACE')) continue;
    // A lagging member may show a disarmed alarm, so count only an alarm that cannot have been disarmed.
    if (disarms.some(({ invokedMs }) => invokedMs <= atMs)) {
      const open = disarms.some((one) => one.invokedMs <= atMs && one.endedMs >= atMs);
      if (open || !isFresh(observations, atMs, disarms)) continue;
    }
    const next = disarms.filter(({ invokedMs }) => invokedMs > atMs).map((one) => one.invokedMs);
    until = Math.min(Number.POSITIVE_INFINITY, ...next);
    spans.push({ from: atMs, until });
  }
  return spans;
}

/** Returns true if the member was seen without the alarm after the last disarm, so that this alarm is new. */
function isFresh(
  observations: History['observations'],
  atMs: number,
  disarms: readonly { endedMs: number }[],
): boolean {
  const last = Math.max(...disarms.map(({ endedMs }) => endedMs).filter((ended) => ended <= atMs));
  const raised = observations.find((one) => one.atMs === atMs && one.alarms.length > 0);
  return observations.some(
    ({ member, atMs: seen, alarms }) =>
      member === raised?.member && seen > last && seen < atMs && alarms.length === 0,
  );
}

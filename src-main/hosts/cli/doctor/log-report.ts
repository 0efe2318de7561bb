/** Formats the examination of a log for a terminal and as JSON. */
import type { Cause, Quote, Verdict } from '#contract/startup/verdict.ts';
import { printable } from './steps-report.ts';

/** A member that still serves, or may, has only a warning. */
export function severityOf({ outcome }: Verdict): 'critical' | 'warning' {
  return outcome === 'failed' || outcome === 'waiting' ? 'critical' : 'warning';
}

export function verdictJson(verdict: Verdict) {
  const { source, member, version, membership, starts, firstLine, outcome, lastErrors } = verdict;
  const causeJson = (cause: Cause | null) =>
    cause && { id: cause.id, reason: cause.reason, title: cause.title.text, ...cause.quote };
  return {
    source,
    member,
    version,
    membership,
    starts,
    firstLine,
    outcome,
    cause: causeJson(verdict.cause),
    otherCauses: verdict.otherCauses.map(causeJson),
    earlierCause: causeJson(verdict.earlierCause),
    unknownFatal: verdict.unknownFatal,
    lastErrors,
  };
}

export function verdictText(verdict: Verdict, logName: string): string {
  const { source, member, version, starts, firstLine, summary, cause, earlierCause } = verdict;
  // A host's or a container's name alone is not recognisable as the subject.
  const names = member === null ? [logName, source] : [source, member];
  const subject = [...new Set(names.filter((name) => name !== null))].join(', ');
  const release = version === null ? '' : ` (etcd ${version})`;
  const which = starts === 1 ? '' : ` The last of ${starts} starts begins at line ${firstLine}.`;
  const lines = [`${subject}${release}: ${summary.text}${which}`, ''];
  if (cause !== null) {
    const severity = severityOf(verdict).toUpperCase();
    lines.push(`${severity}: ${cause.title.text} (${cause.id})`, quoteLine(cause.quote));
    for (const { id, title, quote } of verdict.otherCauses) {
      lines.push('', `The log also shows: ${title.text} (${id})`, quoteLine(quote));
    }
    return `${printable(lines)}\n`;
  }
  lines.push(...unknownCauseLines(verdict));
  if (earlierCause !== null) {
    const { id, title, quote } = earlierCause;
    lines.push('', `The start before it failed: ${title.text} (${id})`, quoteLine(quote));
  }
  return `${printable(lines)}\n`;
}

function unknownCauseLines({ unknownFatal, lastErrors, earlierCause }: Verdict): string[] {
  const errors = lastErrors
    .filter(({ line, text }) => line !== unknownFatal?.line || text !== unknownFatal.text)
    .map(quoteLine);
  const result = earlierCause === null ? 'No known cause.' : 'The last start shows no known cause.';
  if (unknownFatal === null) {
    const heading = errors.length > 0 ? 'The last errors:' : 'No line was recognised as an error.';
    return [`${result} ${heading}`, ...errors];
  }
  return [
    `${result} The last fatal error, whose cause is unknown:`,
    quoteLine(unknownFatal),
    ...(errors.length > 0 ? ['The last errors:', ...errors] : []),
  ];
}

function quoteLine({ line, text }: Quote): string {
  return `  Line ${line}: ${text}`;
}

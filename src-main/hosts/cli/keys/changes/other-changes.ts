/** Reports the changes that a revert leaves in place, although they may belong to the same accident. */
import type { Neighbour, OtherKeys } from '#contract/history/history.ts';
import type { Target } from '../../target/cluster.ts';
import { countKeys } from '../bulk/operation.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import type { Selection } from './selection.ts';

export async function describeOtherChanges(
  { client, clusterId }: Target,
  { filter, revisions: selection, spans, omissions, unpiped }: Selection,
  escaping: EscapeOptions,
  isPiped: boolean,
): Promise<string> {
  const input = { clusterId, filter, revision: selection[0].revision, selection };
  // A hint must not prevent the revert.
  const others = await client
    .call('history.otherKeys', input)
    .catch((): OtherKeys => ({ count: 0, isComplete: false }));
  const { count, isComplete, copies, neighbours = [] } = others;
  const isReverted = ({ change: { revision } }: Neighbour) =>
    spans.some(({ after, upTo }) => after < revision && revision <= upTo);
  const lines = neighbours
    .filter((one) => !isReverted(one))
    .map((one) => describeNeighbour(one, escaping));
  if (isPiped) {
    const keys = `${isComplete ? '' : 'at least '}${countKeys(count + unpiped)}`;
    if (count + unpiped > 0)
      lines.push(`Not on any line, and so not reverted: ${keys} of these revisions.\n`);
  } else if (count > 0) {
    lines.push(
      `These revisions also changed ${isComplete ? '' : 'at least '}${countKeys(count)} outside the filters. To revert all of their keys, omit --prefix and --deleted.\n`,
    );
  } else if (!isComplete && !omissions.isRestricted) {
    lines.push(
      'It is unknown whether these revisions also changed other keys. To check, run keys changes for them without filters, as a user who can read all keys.\n',
    );
  }
  if (copies !== undefined) {
    lines.push(
      `The names of the deleted keys recur in ${formatBytes(copies.folder, escaping)}, where other revisions created ${countKeys(copies.count)}. If that was a move, revert those revisions too.\n`,
    );
  }
  return lines.join('');
}

function describeNeighbour({ side, change, count }: Neighbour, escaping: EscapeOptions): string {
  const { revision, kind, key } = change;
  const more = count > 1 ? `, one of at least ${countKeys(count)}` : '';
  return `Warning: the same accident may continue ${side} the selected revisions. Revision ${revision} is not selected, and ${kind} ${formatBytes(key, escaping)}${more}.\n`;
}

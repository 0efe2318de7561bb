/** Reads the preview of any bulk change, and prints its keys and notices. */
import { fillTemplate } from '#base/message.ts';
import { planNoticeMessages } from '#common/plans/messages.ts';
import { listNotices, type NoticeName } from '#common/plans/notices.ts';
import type { PlanKind, PlanPreview, PlanRules } from '#contract/keys/plan.ts';
import type { PlanCounts } from '#contract/keys/plan-counts.ts';
import type { StreamInput, StreamItem } from '#contract/streams.ts';
import { jsonLine, type Output } from '../../output/output.ts';
import { cutItems } from '../../output/terminal.ts';
import type { Target } from '../../target/cluster.ts';
import { type EscapeOptions, parseArgument } from '../escaping.ts';
import { forbiddenJson, reportDenial } from './denied-plan.ts';
import { countKeys } from './operation.ts';
import { StatusLine } from './status-line.ts';

type PreviewStream = 'keys.bulkCheck' | 'keys.importCheck' | 'history.revertCheck';

export interface PlanFlags extends EscapeOptions {
  json?: true;
  dryRun?: true;
  includeLeased?: true;
  skipLeased?: true;
  skipForbidden?: true;
}

interface RuleFlags extends PlanFlags {
  /** A revert names the keys to overwrite. */
  overwrite?: true | string[];
  delete?: true;
  except?: string[];
}

/** The flag that changes what a notice reports. */
const ADVICE: Partial<Record<NoticeName, string>> = {
  occupied: 'Add --overwrite to replace existing keys.',
  changedAgain: 'To revert one too, add --overwrite KEY.',
  withheld: 'Add --include-leased to write such keys too; new ones will never expire.',
  unwritable: 'Add --skip-forbidden to revert only the others.',
  skipsTerminating: 'Use raftdeck keys manifests.',
  writesTerminating: 'Use raftdeck keys manifests instead.',
  maybeTerminating: 'Use raftdeck keys manifests.',
};

export function rulesOf(flags: RuleFlags): PlanRules {
  const except = Array.isArray(flags.overwrite) ? flags.overwrite : flags.except;
  return {
    overwrite: flags.overwrite === true,
    delete: flags.delete,
    except: except?.map((word) => parseArgument(word, flags)),
    includesLeased: flags.includeLeased,
    skipsUnwritable: flags.skipForbidden,
  };
}

/** Shows the progress of a preview, and returns its last item. */
export async function readPreview<N extends PreviewStream>(
  { client }: Target,
  name: N,
  input: StreamInput<N>,
  output: Output,
): Promise<StreamItem<N>> {
  const status = new StatusLine(output);
  let last: StreamItem<PreviewStream> | undefined;
  try {
    await client.follow(name, input, (item) => {
      last = item as StreamItem<PreviewStream>;
      if ('file' in last && last.file === null) status.show('Reading the file', last.read, 1);
      else status.show(`Checking ${countKeys(last.total)}`, last.scanned, last.total);
      return false;
    });
  } finally {
    status.clear();
  }
  if (!last?.isDone) throw new Error('the preview ended before it was complete');
  return last as StreamItem<N>;
}

/** A dry run lists every key in a pipe or a file. The `sample` of --json stays short. */
export function listsAllKeys({ dryRun, json }: PlanFlags): boolean {
  return dryRun === true && !json && !process.stdout.isTTY;
}

/** Returns the lines of the first keys, and ends them if they stand for fewer than `total`. */
export function keyLines(lines: readonly string[], total: number): string {
  const more = total > lines.length ? [`… and ${total - lines.length} more`] : [];
  return [...lines, ...more].map((line) => `  ${line}\n`).join('');
}

export function noticesOf(kind: PlanKind, counts: PlanCounts, flags: PlanFlags = {}): string {
  const lines = listNotices(kind, counts).map(({ name, n }) => {
    const text = fillTemplate(planNoticeMessages.en[name], () => String(n));
    const isChosen =
      name === 'withheld' ? flags.skipLeased : name === 'unwritable' && flags.skipForbidden;
    return `${[text, (!isChosen && ADVICE[name]) || []].flat().join(' ')}\n`;
  });
  return lines.join('');
}

/** Throws if the user's role does not permit the plan. */
export function printDryRun(
  preview: PlanPreview<unknown>,
  { json, text }: { json: object; text: string },
  flags: PlanFlags,
  output: Output,
): void {
  const line = () => jsonLine({ dryRun: true, ...json, ...forbiddenJson(preview) });
  output.out(flags.json ? line() : cutItems(text, process.stdout));
  reportDenial(preview, flags, output);
}

/**
 * Returns the number of keys that make a command fail although they stay as previewed. Leaving out keys with a lease is the
 * usual outcome, and fails it only if no other key is written or up to date, and no flag has excluded them.
 */
export function countUnwritten(counts: PlanCounts, { skipLeased }: PlanFlags): number {
  const { writes, deletes, same, kept, missing, withheld } = counts;
  return kept + missing + (writes + deletes + same === 0 && !skipLeased ? withheld : 0);
}

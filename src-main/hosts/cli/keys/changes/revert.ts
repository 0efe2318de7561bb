/** Implements `raftdeck keys revert`. */
import { equalBytes } from '#base/bytes.ts';
import { settlesWithin } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { AffectedKeys } from '#common/kubernetes/store.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { RevertCheck, RevertedKey } from '#contract/history/history.ts';
import type { StreamInput } from '#contract/streams.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../../output/output.ts';
import { isOnTerminal, requireConsent } from '../../prompt.ts';
import { readAtMost } from '../../read-input.ts';
import { reportDenial, requirePermitted } from '../bulk/denied-plan.ts';
import { countKeys, type OperationPlan, runOperation } from '../bulk/operation.ts';
import { StatusLine } from '../bulk/status-line.ts';
import { formatBytes, parseArgument } from '../escaping.ts';
import { warnOfStore } from '../kubernetes-warning.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { mayLackChanges } from './listing.ts';
import { describeOtherChanges } from './other-changes.ts';
import { PipedLines } from './piped-lines.ts';
import { type FilterFlags, queryOf } from './query.ts';
import {
  countSkipped,
  notesOf,
  outcomeDetails,
  type Preview,
  previewJson,
  previewText,
  readKeys,
  skippedText,
} from './revert-report.ts';
import { type NamedRevisions, parseLines, parseRevisions } from './revisions.ts';
import { type Selection, select } from './selection.ts';

const STANDARD_INPUT = '-';
const MAX_INPUT_BYTES = 256 * 1024 * 1024;
/** The keys that a prompt lists, besides those that have changed again. */
const PROMPT_KEYS = 20;
/** A prompt and an outcome name at most this many keys that have changed again. */
const MAX_CHANGED_KEYS = 200;
/** On a large cluster, the search for other changes can take longer than the revert, which must not wait for a hint. */
const OTHERS_TIMEOUT_MS = 10_000;
const OTHERS_UNCHECKED =
  'The search for related changes that are not selected has not finished. To wait for it, use --dry-run.\n';

export interface RevertFlags extends ClusterFlags, FilterFlags {
  prefix?: string;
  includeLeased?: true;
  overwrite?: string[];
  dryRun?: true;
  yes?: true;
  json?: true;
}

type RevertInput = StreamInput<'history.revertCheck'>;

export async function revertChanges(
  args: readonly string[],
  flags: RevertFlags,
  output: Output,
): Promise<number> {
  const overwrites = (flags.overwrite ?? []).map((word) => parseArgument(word, flags));
  const { spans, lines } = await readRevisions(args);
  const query = queryOf(flags.prefix, spans, flags);
  const isPiped = args.includes(STANDARD_INPUT);
  return withCluster({ ...flags, keeps: !flags.dryRun }, output, async (target) => {
    const [selection, kubernetes] = await Promise.all([
      select(target, query, output),
      // If it is unknown whether there is a store, objects that are marked for deletion are skipped too.
      target.client
        .call('kubernetesStore.find', { clusterId: target.clusterId })
        .catch(() => undefined),
    ]);
    warnOfStore(kubernetes ?? null, [affectedBy(selection)], output);
    const skipsTerminating = kubernetes !== null;
    const input = { ...inputOf(target, selection, flags), overwrites, skipsTerminating };
    const otherChanges = describeOtherChanges(target, selection, flags);
    const othersDeadlineMs = performance.now() + OTHERS_TIMEOUT_MS;
    const check = await checked(target, input, output);
    const changedAgain = check.changedAgain ?? 0;
    const read = (count: number) => readKeys(target, input.revision, check, count);
    // Only the complete list can show that a named key is not in it.
    const named = overwrites.length > 0 ? changedAgain : Math.min(changedAgain, MAX_CHANGED_KEYS);
    const shownCount = flags.dryRun ? check.total : named + (flags.yes ? 0 : PROMPT_KEYS);
    const piped = new PipedLines(lines, selection);
    const compared = await read(piped.showsAll ? shownCount : check.total);
    piped.requireShown(compared, flags);
    const keys = compared.slice(0, shownCount);
    const remainingMs = Math.max(0, othersDeadlineMs - performance.now());
    const areOthersKnown = flags.dryRun || (await settlesWithin(remainingMs, otherChanges));
    const preview: Preview = {
      selection,
      check,
      keys,
      isChosenByText: isPiped || query.words.length > 0,
      notices:
        describeUnused(overwrites, keys, flags) +
        (areOthersKnown ? await otherChanges : OTHERS_UNCHECKED),
    };
    if (flags.dryRun) return printDryRun(preview, flags, output);
    if (check.denial !== undefined) output.err(notesOf(preview, flags));
    requirePermitted(check);
    const total = check.restores + check.deletes;
    const needsConsent = total > 0 && !flags.yes;
    if (needsConsent) await confirm(preview, isPiped, flags, output);
    else output.err(notesOf(preview, flags));
    const plan: OperationPlan = {
      total,
      places: 1,
      done: 'reverted',
      skipped: countSkipped(check, flags),
      details: outcomeDetails(preview),
    };
    const run = { ...input, checkedAt: check.checkedAt, digest: check.digest };
    const code = await runOperation(target, 'history.revert', run, plan, flags, output);
    output.err(skippedText(preview, flags));
    return mayLackChanges(selection.omissions) ? EXIT_FAILURE : code;
  });
}

async function readRevisions(args: readonly string[]): Promise<NamedRevisions> {
  const spans = args.filter((word) => word !== STANDARD_INPUT).map(parseRevisions);
  if (!args.includes(STANDARD_INPUT)) return { spans, lines: new Map() };
  const input = await readAtMost(process.stdin, MAX_INPUT_BYTES, 'standard input');
  const piped = parseLines(input.toString());
  return { ...piped, spans: [...spans, ...piped.spans] };
}

function affectedBy({ filter, revisions }: Selection): AffectedKeys {
  const areNamed = revisions.every(({ hasAllKeys }) => hasAllKeys);
  return areNamed ? { keys: revisions.flatMap(({ keys }) => keys) } : filter;
}

/** Applies the same rules as the window's dialog. */
function inputOf(
  { clusterId }: Target,
  { filter, revisions }: Selection,
  flags: RevertFlags,
): RevertInput {
  return {
    clusterId,
    filter,
    revision: revisions[0].revision,
    selection: revisions,
    includesLeased: flags.includeLeased === true,
    attachesLeases: true,
    skipsUnwritable: flags.skipForbidden === true,
  };
}

async function checked(
  { client }: Target,
  input: RevertInput,
  output: Output,
): Promise<RevertCheck> {
  const status = new StatusLine(output);
  let check: RevertCheck | undefined;
  try {
    await client.follow('history.revertCheck', { ...input, acceptsDenial: true }, (item) => {
      check = item;
      status.show(`Checking ${countKeys(item.total)}`, item.looked, item.total);
      return false;
    });
  } finally {
    status.clear();
  }
  if (check?.isDone) return check;
  throw new CodedError<ContractErrorCode>(
    'Unavailable',
    'the preview ended before it was complete',
  );
}

/** It is no error, because a repeated command finds that the key already has its previous value. */
function describeUnused(
  overwrites: readonly Uint8Array[],
  keys: readonly RevertedKey[],
  flags: RevertFlags,
): string {
  const changed = keys.filter(({ ifOverwritten }) => ifOverwritten !== undefined);
  return overwrites
    .filter((named) => !changed.some(({ key }) => equalBytes(key, named)))
    .map(
      (key) =>
        `Warning: --overwrite has no effect on ${formatBytes(key, flags)}, which is not among the keys that have changed again.\n`,
    )
    .join('');
}

function printDryRun(preview: Preview, flags: RevertFlags, output: Output): number {
  output.out(flags.json ? previewJson(preview) : previewText(preview, flags));
  output.err(notesOf(preview, flags));
  reportDenial(preview.check, flags, output);
  return EXIT_OK;
}

/** Like a deletion of several keys, a revert requires --yes in a script too. */
async function confirm(
  preview: Preview,
  isPiped: boolean,
  flags: RevertFlags,
  output: Output,
): Promise<void> {
  const text = previewText(preview, flags) + notesOf(preview, flags);
  if (isOnTerminal() && !isPiped) return requireConsent(text, flags, output);
  output.err(text);
  const reason = isPiped ? 'standard input has the revisions' : 'there is no terminal';
  throw new UsageError(
    `cannot prompt, because ${reason}; nothing was changed`,
    'add --yes to confirm',
  );
}

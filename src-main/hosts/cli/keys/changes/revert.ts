/** Implements `raftdeck keys revert`. */
import { setFlagsFromString } from 'node:v8';
import { equalBytes } from '#base/bytes.ts';
import { settlesWithin } from '#base/clock.ts';
import type { AffectedKeys } from '#common/kubernetes/store.ts';
import type { RevertCheck, RevertedKey } from '#contract/history/history.ts';
import type { StreamInput } from '#contract/streams.ts';
import { failure } from '#remote/failure.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../../output/output.ts';
import { cutItems } from '../../output/terminal.ts';
import { readAtMost } from '../../read-input.ts';
import { type ClusterFlags, type Target, withCluster } from '../../target/cluster.ts';
import { requirePermitted } from '../bulk/denied-plan.ts';
import { type OperationPlan, runOperation } from '../bulk/operation.ts';
import { type PlanFlags, printDryRun, readPreview, rulesOf } from '../bulk/plan-report.ts';
import { formatBytes } from '../escaping.ts';
import { warnOfStore } from '../kubernetes-warning.ts';
import { mismatch } from './line-keys.ts';
import { mayLackChanges } from './listing.ts';
import { describeOtherChanges } from './other-changes.ts';
import { prefixOfLines } from './piped-keys.ts';
import { type FilterFlags, queryOf } from './query.ts';
import { confirmRevert } from './revert-prompt.ts';
import {
  countSkipped,
  headingOf,
  keyList,
  notesOf,
  outcomeDetails,
  type Preview,
  previewJson,
  readKeys,
  skippedAdvice,
  skippedText,
} from './revert-report.ts';
import { type NamedRevisions, parseLines, parseRevisions } from './revisions.ts';
import { type Selection, select } from './selection.ts';

const STANDARD_INPUT = '-';
const MAX_INPUT_BYTES = 256 * 1024 * 1024;
/** An outcome names at most this many keys that have changed again. */
const MAX_CHANGED_KEYS = 200;
/** On a large cluster, the search for other changes can take longer than the revert, which must not wait for a hint. */
const OTHERS_TIMEOUT_MS = 10_000;
const OTHERS_UNCHECKED =
  'The search for related changes that are not selected has not finished. To wait for it, use --dry-run.\n';

export interface RevertFlags extends ClusterFlags, FilterFlags, PlanFlags {
  prefix?: string;
  overwrite?: string[];
  yes?: true;
}

type RevertInput = StreamInput<'history.revertCheck'>;

export async function revertChanges(
  args: readonly string[],
  flags: RevertFlags,
  output: Output,
): Promise<number> {
  // The largest selection needs about 200 MB, and by default V8 lets a busy heap grow to four times that.
  setFlagsFromString('--heap-growing-percent=50');
  const rules = rulesOf(flags);
  const { except: overwrites = [] } = rules;
  const { spans, lines } = await readRevisions(args);
  const query = queryOf(flags.prefix, spans, flags);
  const isUnfiltered = [
    flags.prefix,
    flags.deleted,
    flags.search,
    flags.since,
    flags.skipForbidden,
  ].every((flag) => flag === undefined);
  if (flags.prefix === undefined && overwrites.length === 0) {
    query.filter.prefix = prefixOfLines({ spans, lines });
  }
  const isPiped = args.includes(STANDARD_INPUT);
  return withCluster({ ...flags, keeps: !flags.dryRun }, output, async (target) => {
    const [selection, kubernetes] = await Promise.all([
      select(target, query, { ...flags, lines, overwrites }, output),
      // If it is unknown whether there is a store, objects that are marked for deletion are skipped too.
      target.client
        .call('kubernetesStore.find', { clusterId: target.clusterId })
        .catch(() => undefined),
    ]);
    if (isUnfiltered) requireMatched(selection, lines);
    warnOfStore(kubernetes ?? null, [affectedBy(selection)], output);
    const skipsTerminating = kubernetes !== null;
    const input = { ...inputOf(target, selection), rules: { ...rules, skipsTerminating } };
    const otherChanges = describeOtherChanges(target, selection, flags, lines.size > 0);
    // The selection has replaced the lines, which are as large.
    lines.clear();
    const found = await readKeysAndNotices(target, input, otherChanges, flags, output);
    const preview: Preview = { ...found, selection };
    if (flags.dryRun) return printPreview(preview, flags, output);
    const { check } = preview;
    if (check.denial !== undefined) output.err(notesOf(preview, flags));
    requirePermitted(check);
    const needsConsent = check.writes + check.deletes > 0 && !flags.yes;
    if (needsConsent) await confirmRevert(target, preview, isPiped, flags, output);
    else output.err(notesOf(preview, flags));
    return run(target, input, preview, flags, output);
  });
}

async function readKeysAndNotices(
  target: Target,
  input: RevertInput,
  otherChanges: Promise<string>,
  flags: RevertFlags,
  output: Output,
): Promise<Pick<Preview, 'check' | 'keys' | 'notices'>> {
  const othersDeadlineMs = performance.now() + OTHERS_TIMEOUT_MS;
  const check = await readPreview(target, 'history.revertCheck', input, output);
  requireNoIntermediate(check, flags);
  const [overwrites, { changedAgain }] = [input.rules?.except ?? [], check];
  // Only the complete list can show that a named key is not in it.
  const named = overwrites.length > 0 ? changedAgain : Math.min(changedAgain, MAX_CHANGED_KEYS);
  const keys = await readKeys(target, input.revision, check, flags.dryRun ? check.total : named);
  const remainingMs = Math.max(0, othersDeadlineMs - performance.now());
  const areOthersKnown = flags.dryRun || (await settlesWithin(remainingMs, otherChanges));
  const others = areOthersKnown ? await otherChanges : OTHERS_UNCHECKED;
  return { check, keys, notices: describeUnused(overwrites, keys, flags) + others };
}

function requireNoIntermediate({ intermediate }: RevertCheck, flags: RevertFlags): void {
  if (intermediate === undefined) return;
  const { key, revision } = intermediate;
  throw failure(
    'FailedPrecondition',
    `${formatBytes(key, flags)} would get the value of revision ${revision}, which is inside the range but not among its net changes; nothing was changed`,
    'revert the range itself with --prefix, or list every change with --replay',
  );
}

async function run(
  target: Target,
  input: RevertInput,
  preview: Preview,
  flags: RevertFlags,
  output: Output,
): Promise<number> {
  const { check, selection } = preview;
  const plan: OperationPlan = {
    total: check.writes + check.deletes,
    places: 1,
    done: 'reverted',
    skipped: countSkipped(check),
    details: outcomeDetails(preview),
  };
  const checkedInput = { ...input, checkedAt: check.revision, digest: check.digest };
  const code = await runOperation(target, 'history.revert', checkedInput, plan, flags, output);
  output.err(cutItems(skippedText(preview, flags), process.stderr));
  output.err(skippedAdvice(preview, target.again));
  return mayLackChanges(selection.omissions) ? EXIT_FAILURE : code;
}

async function readRevisions(args: readonly string[]): Promise<NamedRevisions> {
  const spans = args.filter((word) => word !== STANDARD_INPUT).map(parseRevisions);
  if (!args.includes(STANDARD_INPUT)) return { spans, lines: new Map() };
  const input = await readAtMost(process.stdin, MAX_INPUT_BYTES, 'standard input');
  const piped = parseLines(input.toString());
  return { ...piped, spans: [...spans, ...piped.spans] };
}

/** Without a filter, a line that has no change is from another cluster, or was edited. */
function requireMatched({ unmatched }: Selection, lines: NamedRevisions['lines']): void {
  const revision = unmatched.find((one) => lines.has(one));
  const [line] = lines.get(revision ?? 0) ?? [];
  if (revision !== undefined && line !== undefined) throw mismatch({ revision }, line);
}

function affectedBy({ filter, revisions, spans }: Selection): AffectedKeys {
  const areNamed = spans.length === 0 && revisions.every(({ hasAllKeys }) => hasAllKeys);
  return areNamed ? { keys: revisions.flatMap(({ keys }) => keys) } : filter;
}

function inputOf({ clusterId }: Target, { filter, revisions, spans }: Selection): RevertInput {
  return { clusterId, filter, revision: revisions[0].revision, selection: revisions, spans };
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

function printPreview(preview: Preview, flags: RevertFlags, output: Output): number {
  // The notes count the keys that stay as they are.
  const keys = preview.keys.filter(({ verdict }) => !process.stdout.isTTY || verdict !== 'same');
  const text = flags.json ? '' : headingOf(preview) + keyList(keys, keys.length, flags);
  try {
    printDryRun(preview.check, { json: previewJson(preview), text }, flags, output);
  } finally {
    output.err(notesOf(preview, flags, true));
  }
  return EXIT_OK;
}

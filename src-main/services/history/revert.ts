/** Plans the writes that revert a selection of revisions. The plan reads fixed revisions, so the run repeats the preview. */

import { createHash } from 'node:crypto';
import { compareBytes, nameOf } from '#base/bytes.ts';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import type { RevertCheck, RevertVerdict } from '#contract/history/history.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { historyMessage } from '#messages/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { locate } from '../compare/scan.ts';
import { PlanTally } from '../keys/bulk/plan-tally.ts';
import { type BulkChange, writeOf } from '../keys/bulk-change.ts';
import { KeyLookup } from '../keys/key-lookup.ts';
import { UsableLeases } from '../keys/usable-leases.ts';
import { failure } from '../shared/errors.ts';
import { encodeRecord } from '../shared/record-format.ts';
import type { ClusterAccess } from '../users/access.ts';
import { RoleCheck } from '../users/role-check.ts';
import { findChangedKeys, findNetChanges, findSelectedKeys } from './changed-keys.ts';
import { previousUnknown } from './entry.ts';
import { KeyRevert } from './key-revert.ts';
import { LaterDeletions, type RevertSource } from './later-deletions.ts';
import { listedRanges } from './listed-ranges.ts';
import type { PlannedKey, PreviewedKeys, RevertPlan } from './previewed-keys.ts';
import { type ChangedKey, LOOKUP_KEYS, readAt, readVersions, type Versions } from './versions.ts';

type Revert = StreamParsed<'history.revertCheck'> & { checkedAt: number };

interface KeyPlan {
  reverted: KeyRevert;
  /** Set for a key that has changed again. It is the same as `reverted` if the caller overwrites the key. */
  forced: KeyRevert | null;
  /** It is unknown whether the key was deleted again. */
  isUnchecked: boolean;
}

export async function* checkRevert(
  source: RevertSource,
  input: StreamParsed<'history.revertCheck'>,
  previewed: PreviewedKeys,
  signal: AbortSignal,
  access?: ClusterAccess,
): AsyncGenerator<RevertCheck> {
  const role = await RoleCheck.begin(access);
  const [{ key: readableKey }] = await listedRanges(source, input.filter);
  const { revision: checkedAt } = await locate(source.etcd, readableKey, signal);
  if (checkedAt < input.revision) throw previousUnknown(input.revision);
  const { rules = {} } = input;
  const tally = new PlanTally({ rules, role });
  const counts = tally.totals;
  const hash = createHash('sha256');
  const revert = { ...input, checkedAt };
  const plan = await startPlan(source, revert, role, signal);
  const keys: PlannedKey[] = [];
  counts.revision = checkedAt;
  counts.total = new Set(plan.changes.map(({ key }) => nameOf(key))).size;
  const netSince = netSinceByKey(input, plan);
  let intermediate: RevertCheck['intermediate'];
  const verdictOf = ({ key, verdict }: KeyRevert): RevertVerdict =>
    (verdict === 'restore' || verdict === 'delete') && !role.keys.canWrite(key)
      ? 'unwritable'
      : verdict;
  for await (const { reverted, forced, isUnchecked } of revertKeys(source, revert, plan, signal)) {
    if (keys.length % LOOKUP_KEYS === 0) yield { ...tally.report(false), digest: '' };
    counts.scanned += 1;
    const { key, value } = reverted;
    const { revision, losesLease } = forced ?? reverted;
    const verdict = verdictOf(reverted);
    const change = reverted.toChange(checkedAt);
    keys.push({ key, revision, losesLease, verdict, ifOverwritten: forced && verdictOf(forced) });
    if (forced !== null) counts.changedAgain += 1;
    if (reverted.isLeased) counts.leased += 1;
    if (verdict !== 'restore' && verdict !== 'delete' && verdict !== 'leased') counts[verdict] += 1;
    if (change === null || (verdict === 'unwritable' && rules.skipsUnwritable)) continue;
    if (reverted.valueRevision >= (netSince.get(nameOf(key)) ?? Number.POSITIVE_INFINITY)) {
      intermediate ??= { count: 0, key, revision: reverted.valueRevision };
      intermediate.count += 1;
    }
    if (losesLease) counts.permanent += 1;
    if (isUnchecked) counts.unchecked += 1;
    if (reverted.isPartial) counts.partial += 1;
    if (rules.skipsTerminating && value && source.values.decrypt({ key, value }) === null)
      counts.maybeTerminating += 1;
    const planned = { key, verdict: writeOf(change) };
    tally.count(key, planned);
    tally.list(planned);
    if (forced === null) hash.update(encodeRecord(change));
  }
  const digest = hash.digest('hex');
  previewed.keep({ ...revert, digest }, plan, keys);
  yield { ...tally.report(true), digest, intermediate };
}

/** Yields the previewed changes. It throws at the end if they differ from the preview, so stage them before writing. */
export async function* revertChanges(
  source: RevertSource,
  input: StreamParsed<'history.revert'>,
  previewed: PreviewedKeys,
  access?: ClusterAccess,
): AsyncGenerator<BulkChange> {
  const hash = createHash('sha256');
  const role = await RoleCheck.begin(access);
  const plan = previewed.take(input) ?? (await startPlan(source, input, role));
  for await (const { reverted, forced } of revertKeys(source, input, plan)) {
    const change = reverted.toChange(input.checkedAt);
    if (change === null || (input.rules?.skipsUnwritable && !role.keys.canWrite(change.key)))
      continue;
    if (forced === null) hash.update(encodeRecord(change));
    yield change;
  }
  if (hash.digest('hex') !== input.digest) {
    throw failure('FailedPrecondition', historyMessage('previewOutdated'));
  }
}

/** Returns for each key the earliest `netSince` of its selected revisions, if any of them has one. */
function netSinceByKey(
  { selection = [] }: Pick<Revert, 'selection'>,
  { changes }: RevertPlan,
): Map<string, number> {
  const byRevision = new Map(selection.map(({ revision, netSince }) => [revision, netSince]));
  const byKey = new Map<string, number>();
  for (const { key, revision, firstRevision } of changes) {
    const since = firstRevision === undefined ? byRevision.get(revision) : undefined;
    if (since !== undefined)
      byKey.set(nameOf(key), Math.min(since, byKey.get(nameOf(key)) ?? since));
  }
  return byKey;
}

async function startPlan(
  source: RevertSource,
  revert: Revert,
  role: RoleCheck,
  signal = new AbortController().signal,
): Promise<RevertPlan> {
  const found = await findChanges(source, revert, signal);
  // A nested transaction can change a key twice.
  const distinct = new Map(found.map((one) => [`${one.revision} ${nameOf(one.key)}`, one]));
  const changes = [...distinct.values()].sort(
    (a, b) => compareBytes(a.key, b.key) || b.revision - a.revision,
  );
  const laterDeletions = new LaterDeletions(source, changes, revert);
  return { changes, leases: new UsableLeases(source.etcd, role.keys), laterDeletions };
}

async function findChanges(
  source: RevertSource,
  { filter, revision, keys, selection, spans = [] }: Revert,
  signal: AbortSignal,
): Promise<ChangedKey[]> {
  if (selection === undefined) {
    return (
      keys?.map((key) => ({ key, revision })) ?? findChangedKeys(source, filter, revision, signal)
    );
  }
  const outside = selection.filter(
    (one) => !spans.some(({ after, upTo }) => after < one.revision && one.revision <= upTo),
  );
  const known = outside.flatMap(({ revision, keys, hasAllKeys }) =>
    hasAllKeys ? keys.map((key) => ({ key, revision })) : [],
  );
  const unknown = outside.filter(({ hasAllKeys }) => !hasAllKeys);
  const found: ChangedKey[][] = [known, await findSelectedKeys(source, filter, unknown, signal)];
  for (const span of spans) {
    const changes = await findNetChanges(source, filter, span, signal);
    const revisions = { firstRevision: span.after + 1, revision: span.upTo };
    found.push(changes.map((change) => ({ ...change, ...revisions })));
  }
  return found.flat();
}

/** Yields each key once all its changes have been reverted. */
async function* revertKeys(
  source: RevertSource,
  revert: Revert,
  { changes, leases, laterDeletions }: RevertPlan,
  signal?: AbortSignal,
): AsyncGenerator<KeyPlan> {
  const isTerminating = (version: KeyValue) =>
    revert.rules?.skipsTerminating === true &&
    deletionMarkOf(source.values.decrypt(version)) === 'marked';
  const rules = { ...revert.rules, isTerminating };
  const lookup = new KeyLookup(source.etcd, { keysOnly: false });
  const forcedRules = { ...rules, isForced: true };
  const overwritten = new Set(revert.rules?.except?.map(nameOf));
  let isUnchecked = false;
  const choose = ([kept, forced]: [KeyRevert, KeyRevert]): KeyPlan =>
    kept.verdict === 'skipped'
      ? { reverted: overwritten.has(nameOf(kept.key)) ? forced : kept, forced, isUnchecked }
      : { reverted: kept, forced: null, isUnchecked };
  let current: [KeyRevert, KeyRevert] | undefined;
  for (let first = 0; first < changes.length; first += LOOKUP_KEYS) {
    const some = changes.slice(first, first + LOOKUP_KEYS);
    const present = readAt(lookup, some, revert.checkedAt, revert.revision, signal);
    const [versions, presents] = await Promise.all([
      readVersions(lookup, some, signal, present),
      present,
    ]);
    // The lease that a key has at present is alive, so it needs no request.
    const toCheck = versions.map(({ before }, i) =>
      before === null || before.lease === presents[i]?.lease ? 0n : before.lease,
    );
    await leases.read(toCheck);
    for (const [i, { key, revision }] of some.entries()) {
      const one = versions[i] as Versions;
      const isNewest = !current?.[0].key.equals(key);
      if (current === undefined || isNewest) {
        if (current !== undefined) yield choose(current);
        const [copy, present] = [Buffer.from(key), presents[i] ?? null];
        current = [new KeyRevert(copy, present, rules), new KeyRevert(copy, present, forcedRules)];
        isUnchecked = false;
      }
      // The deletion of a key that this change left in place matters only if an older change could restore the key.
      const isOldest = Buffer.compare(changes[first + i + 1]?.key ?? Buffer.of(), key) !== 0;
      const needsCheck = current[0].value === null && (one.after === null ? isNewest : !isOldest);
      const found =
        needsCheck && (await laterDeletions.follow({ key, revision }, one.after !== null, signal));
      isUnchecked ||= found === null;
      const hasLiveLease = one.before !== null && leases.has(toCheck[i] ?? 0n);
      for (const way of current) way.add({ ...one, hasLiveLease, isDeletedAgain: found === true });
    }
  }
  if (current !== undefined) yield choose(current);
}

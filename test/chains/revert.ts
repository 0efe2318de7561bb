/** Predicts the revert of a revision from the model's history, and runs it as History does. */
import assert from 'node:assert/strict';
import { MAX_CHANGES_NAMED, type RevertCheck } from '#contract/history/history.ts';
import { runOperation } from '#hosts/cli/keys/bulk/operation.ts';
import { withCluster } from '#hosts/cli/target/cluster.ts';
import { reach } from './branches.ts';
import type { Commit, Row } from './cluster.ts';
import type { Model } from './model.ts';
import type { Command } from './terminal.ts';

export interface RevertRequest {
  commit: Commit;
  prefix: string;
  includesLeased: boolean;
}

interface ExpectedRevert {
  /** The keys that it writes, and their results. */
  rows: Map<string, Row>;
  counts: Pick<RevertCheck, 'writes' | 'deletes' | 'skipped' | 'same' | 'leased'>;
}

export function planRevert(model: Model, request: RevertRequest): ExpectedRevert {
  const { commit, includesLeased } = request;
  const rows = new Map<string, Row>();
  const counts = { writes: 0, deletes: 0, skipped: 0, same: 0, leased: 0 };
  for (const key of keysOf(request)) {
    const commits = model.commitsOf(key);
    const before = commits[commits.indexOf(commit) - 1]?.rows.get(key) ?? null;
    const row = revertedRow(model, key, commit, before);
    if (typeof row === 'string') {
      counts[row] += 1;
      continue;
    }
    const [had, has, gets] = [before, model.row(key), row].map((one) => one?.lease ?? 0n);
    const isLeased = [had, has].some((lease) => lease !== 0n && lease !== gets);
    if (isLeased) counts.leased += 1;
    if (isLeased && !includesLeased) continue;
    counts[row === null ? 'deletes' : 'writes'] += 1;
    rows.set(key, row);
  }
  return { rows, counts };
}

function revertedRow(
  model: Model,
  key: string,
  commit: Commit,
  before: Row,
): Row | 'same' | 'skipped' {
  const [after = null, present] = [commit.rows.get(key), model.row(key)];
  if (present?.value !== before?.value && present?.value !== after?.value) return 'skipped';
  if (before === null) {
    if (present === null) return 'same';
    const later = model.commitsOf(key).filter(({ revision }) => revision > commit.revision);
    return later.some(({ rows }) => rows.get(key) === null) ? 'skipped' : null;
  }
  if (present === null && model.isDeletedAgain(key, commit.revision)) return 'skipped';
  // The previous lease returns with a deleted key, and otherwise only if the key still has the one that replaced it.
  const isUntouched = after === null ? present === null : present?.lease === after.lease;
  const restoresLease = isUntouched && !model.hasEnded(before.lease);
  const row = { value: before.value, lease: restoresLease ? before.lease : (present?.lease ?? 0n) };
  return row.value === present?.value && row.lease === present.lease ? 'same' : row;
}

function keysOf({ commit, prefix }: RevertRequest): string[] {
  return [...commit.rows.keys()].filter((key) => key.startsWith(prefix));
}

/** Previews the revert through the contract, and then reports its run like the others. */
export function revertCommand(
  request: RevertRequest,
  expected: ExpectedRevert,
  { namesKeys }: { namesKeys: boolean },
): Command {
  const { commit, prefix, includesLeased } = request;
  const keys = keysOf(request).map((key) => Buffer.from(key));
  const filter = { prefix: Buffer.from(prefix), isKey: false, onlyDeletions: false };
  const named = namesKeys && keys.length <= MAX_CHANGES_NAMED && { keys };
  return (output) =>
    withCluster({}, output, async (target) => {
      const { client, clusterId } = target;
      const input = {
        clusterId,
        filter,
        revision: commit.revision,
        rules: { includesLeased },
        ...named,
      };
      const checks: RevertCheck[] = [];
      await client.follow('history.revertCheck', input, (check) => {
        checks.push(check);
        return false;
      });
      const {
        writes,
        deletes,
        skipped,
        same,
        leased,
        revision: checkedAt,
        digest,
      } = checks.at(-1) as RevertCheck;
      const counts = { writes, deletes, skipped, same, leased };
      assert.deepEqual(counts, expected.counts, 'the preview of a revert is wrong');
      if (skipped > 0) reach('revert: skipped keys');
      if (checks.length > 2) reach('size: a revert of several pages');
      const plan = { total: writes + deletes, places: 1, done: 'reverted', skipped: 0 } as const;
      const run = { ...input, checkedAt, digest };
      return runOperation(target, 'history.revert' as never, run as never, plan, {}, output);
    });
}

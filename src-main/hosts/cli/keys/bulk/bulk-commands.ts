/** Implements the bulk commands `raftdeck keys copy`, `move`, `delete` and `lease`. */

import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import { EXIT_OK, jsonLine, type Output, UsageError } from '../../output/output.ts';
import { requireConsent } from '../../prompt.ts';
import { suggest } from '../../suggested-command.ts';
import { type ClusterFlags, clusterName, withCluster } from '../../target/cluster.ts';
import { hasSecondCluster } from '../../target/two-clusters.ts';
import { formatBytes, keyArgument, parseArgument } from '../escaping.ts';
import { noSuchKey } from '../read.ts';
import { type ScopeFlags, scopeOf } from '../scope.ts';
import { type Plan, planText, type ReviewFlags, reviewPlan } from './bulk-review.ts';
import type { CopyAcrossFlags } from './copy-across.ts';
import { countKeys, runOperation } from './operation.ts';
import { listsAllKeys, noticesOf, readPreview, rulesOf } from './plan-report.ts';

/** It needs gRPC, which the other bulk commands do not if the app is open. */
const loadAcross = () => import('./copy-across.ts');

export interface BulkFlags extends ClusterFlags, ScopeFlags, ReviewFlags {
  yes?: true;
}

export interface RenameFlags extends BulkFlags, CopyAcrossFlags {
  to?: string;
  from?: string;
  overwrite?: true;
}

export async function renameKeys(
  kind: 'copy' | 'move',
  args: readonly string[],
  flags: RenameFlags,
  output: Output,
): Promise<number> {
  const named = scopeOf(args, flags);
  const isAcross = hasSecondCluster(flags) || Boolean(flags.rev);
  if (flags.snapshot !== undefined && !hasSecondCluster(flags)) {
    throw new UsageError('a snapshot cannot be written to', 'add --to-cluster or --to-endpoints');
  }
  if (flags.to === undefined) {
    if (!isAcross)
      throw new UsageError('no destination was given', 'add --to, --to-cluster or --to-endpoints');
    if (flags.from !== undefined) throw new UsageError('--from was given without --to', 'add --to');
    if (named === null) throw nothingNamed();
    return (await loadAcross()).copyAcross(
      { scope: named, from: new Uint8Array(), to: new Uint8Array() },
      flags,
      output,
    );
  }
  const from = flags.from === undefined ? singleSource(named) : parseArgument(flags.from, flags);
  if (from === null) {
    const hint = 'pass their common prefix in --from; --to replaces it';
    throw new UsageError('more than one prefix or key was given', hint);
  }
  const isCreateOnly = named === null && from.length === 0;
  if (isCreateOnly && kind === 'move') throw nothingNamed();
  const scope: BulkScope = named ?? { kind: 'prefix', prefix: from };
  const to = parseArgument(flags.to, flags);
  if (isAcross)
    return (await loadAcross()).copyAcross({ scope, from, to }, { ...flags, isCreateOnly }, output);
  return changeKeys(scope, { kind, from, to }, { ...flags, isCreateOnly }, output);
}

/** Returns the single prefix or key of a scope, or null if it has several. */
function singleSource(scope: BulkScope | null): Uint8Array | null {
  if (scope === null) throw nothingNamed();
  if (scope.kind === 'prefix') return scope.rangeEnd === undefined ? scope.prefix : null;
  return scope.kind === 'keys' && scope.keys.length === 1 ? (scope.keys[0] ?? null) : null;
}

export function leaseKeys(
  lease: string | null,
  args: readonly string[],
  flags: BulkFlags,
  output: Output,
): Promise<number> {
  return changeKeys(named(args, flags), { kind: 'lease', lease }, flags, output);
}

export function deleteKeys(
  args: readonly string[],
  flags: BulkFlags,
  output: Output,
): Promise<number> {
  const scope = named(args, flags);
  const [key, second] = scope.kind === 'keys' ? scope.keys : [];
  if (key === undefined || second !== undefined || flags.dryRun === true) {
    return changeKeys(scope, { kind: 'delete' }, flags, output);
  }
  // A single key can be restored from the history, so no undo data is stored.
  return withCluster(flags, output, async ({ client, clusterId, again }) => {
    const { deleted, revision } = await client.call('keys.delete', { clusterId, keys: [key] });
    if (deleted === 0) throw noSuchKey([key], flags);
    output.out(flags.json === true ? jsonLine({ changed: 1, revision }) : '1 key deleted\n');
    const words = keyArgument(formatBytes(key, { escapes: true }));
    output.err(`To undo, run: ${suggest(['keys', 'restore', ...words], again)}\n`);
    return EXIT_OK;
  });
}

function named(args: readonly string[], flags: ScopeFlags): BulkScope {
  const scope = scopeOf(args, flags);
  if (scope === null) throw nothingNamed();
  return scope;
}

function nothingNamed(): UsageError {
  return new UsageError('no key was given', 'pass keys, --prefix or --all');
}

async function changeKeys(
  scope: BulkScope,
  action: BulkAction,
  flags: BulkFlags,
  output: Output,
): Promise<number> {
  const isDry = flags.dryRun === true;
  return withCluster({ ...flags, keeps: !isDry }, output, async (place) => {
    const request = { clusterId: place.clusterId, scope, action, rules: rulesOf(flags) };
    const listsAll = listsAllKeys(flags);
    const preview = await readPreview(place, 'keys.bulkCheck', { ...request, listsAll }, output);
    const plan: Plan = { kind: action.kind, scope, preview, join: 'to' in action ? action : null };
    const run = reviewPlan(plan, flags, output);
    if (run === null) return EXIT_OK;
    if (preview.deletes > 1) {
      const question = `This deletes ${countKeys(preview.deletes)} in ${clusterName(place)}.`;
      await requireConsent({ plan: planText(plan, flags), question }, flags, output);
    }
    output.err(noticesOf(action.kind, preview, flags));
    const input = { ...request, revision: preview.revision };
    return runOperation(place, 'keys.bulkRun', input, run, flags, output);
  });
}

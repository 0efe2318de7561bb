/** Implements `raftdeck keys operations`, `cancel`, `undo`, `resume` and `forget`. */

import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { KeyOperation, SkippedKey } from '#contract/keys/operations.ts';
import type { PlannedKey, PlanPreview } from '#contract/keys/plan.ts';
import { failure } from '#remote/failure.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_OK, jsonLine, type Output } from '../../output/output.ts';
import { table } from '../../output/table.ts';
import { suggest } from '../../suggested-command.ts';
import { type ClusterFlags, type Target, withCluster } from '../../target/cluster.ts';
import { type EscapeOptions, formatBytes, keyArgument } from '../escaping.ts';
import {
  countKeys,
  nextSteps,
  type OperationPlan,
  outcomeOf,
  outcomeText,
  runOperation,
} from './operation.ts';
import {
  keyLines,
  listsAllKeys,
  noticesOf,
  type PlanFlags,
  printDryRun,
  rulesOf,
} from './plan-report.ts';
import { type DownloadFlag, UNCHECKED_DELETIONS, withUndoHistory } from './undo-history.ts';

export interface OperationFlags extends ClusterFlags, PlanFlags, DownloadFlag {
  /** Includes changes to single keys, which would otherwise displace the operation that a script has just run. */
  edits?: true;
}

/** How long `cancel` waits for another process. The request stays in effect afterwards. */
const STOP_WAIT_MS = 15_000;

const WHY: Readonly<Record<SkippedKey['why'], string>> = {
  changed: 'modified by another client or operation',
  leaseEnded: 'its lease has expired or was revoked',
  tooLarge: 'too large for the cluster or its proxy',
};

const MISSING = 'deleted or expired in the meantime';

/** Lists all operations or, given an id, the keys that this operation skipped. */
export function listOperations(
  id: string | undefined,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  return withCluster({ ...flags, keeps: true, operationId: id }, output, async (target) => {
    if (id !== undefined) return listSkipped(target, id, flags, output);
    const all = (await operationsOf(target)).filter(({ edit }) => flags.edits || !edit);
    const otherList = await target.otherList?.();
    if (flags.json === true) output.out(all.map((one) => operationLine(one)).join(''));
    else if (all.length === 0) output.err(nothingDone(target, otherList !== undefined));
    else
      output.out(
        table([['ID', 'OPERATION', 'CHANGED', 'STARTED', 'STATE'], ...all.map(rowOf(flags))]),
      );
    if (otherList !== undefined) output.err(`${otherList}\n`);
    return EXIT_OK;
  });
}

function nothingDone({ byAddress }: Target, hasOtherList: boolean): string {
  if (hasOtherList) return 'There are no bulk operations for these credentials.\n';
  if (byAddress === undefined) return 'This cluster has no bulk operations.\n';
  return `There are no bulk operations for ${byAddress}. Each set of endpoints has its own list.\n`;
}

async function listSkipped(
  target: Target,
  id: string,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  const { client, clusterId, again } = target;
  let unrestored: SkippedKey | undefined;
  await client.follow('keys.skipped', { clusterId, id }, async (keys) => {
    unrestored ??= keys.find((one) => one.why === 'leaseEnded' && one.expectModRevision === 0);
    const lines = keys.map(({ key, why, modRevision }) =>
      flags.json === true
        ? jsonLine({ ...asText('key', key), why })
        : `${formatBytes(key, flags)}: ${why === 'changed' && modRevision === 0 ? MISSING : WHY[why]}\n`,
    );
    return !(await output.write(lines.join('')));
  });
  if (unrestored !== undefined) {
    const { undoes } = await operation(target, id);
    const key = keyArgument(formatBytes(unrestored.key, { escapes: true }));
    const words = undoes === null ? ['restore', ...key] : ['undo', undoes];
    const command = suggest(['keys', ...words, '--include-leased'], again);
    output.err(`To restore keys without their lease, so that they never expire, run: ${command}\n`);
  }
  return EXIT_OK;
}

/** Cancels the running operation between two transactions, and waits until it has stopped. */
export function cancelOperation(
  wanted: string | undefined,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  return withCluster({ ...flags, keeps: true, operationId: wanted }, output, async (target) => {
    const { client, clusterId, again } = target;
    const running = (await operationsOf(target)).find(({ isRunning }) => isRunning);
    if (running === undefined || running.id !== (wanted ?? running.id)) {
      const message =
        wanted === undefined ? 'no bulk operation is running' : `${wanted} is not running`;
      const hint = `to list the operations, run: ${suggest(['keys', 'operations'], again)}`;
      throw await notInList(target, 'FailedPrecondition', message, hint);
    }
    const { id, writesPerKey } = running;
    await client.call('keys.bulkCancel', { clusterId, id });
    output.err(`${id} will stop after its current transaction.\n`);
    const progress = await untilStopped(target, running);
    const outcome = outcomeOf(progress, { places: writesPerKey });
    const summary = `${id} changed ${countKeys(outcome.changed)}\n`;
    output.out(flags.json === true ? jsonLine(outcome) : summary);
    output.err(nextSteps(outcome, again));
    return EXIT_OK;
  });
}

/** Returns the final progress. Throws Timeout if another process runs the operation and does not stop it. */
async function untilStopped(
  { client, clusterId }: Target,
  { id, pid, progress }: KeyOperation,
): Promise<KeyOperation['progress']> {
  let timer: NodeJS.Timeout | undefined;
  if (pid !== undefined) {
    const hint = 'if it is suspended, resume it or end it; otherwise it is waiting for the cluster';
    const late = failure('Timeout', `process ${pid} has not stopped ${id} yet`, hint);
    const { findObstacle } = client;
    client.findObstacle = () => findObstacle() ?? late;
    timer = setTimeout(() => client.fail(late), STOP_WAIT_MS);
  }
  let last = progress;
  try {
    await client.follow('keys.operations', { clusterId }, (all) => {
      const now = all.find((one) => one.id === id);
      last = now?.progress ?? last;
      return now?.isRunning !== true;
    });
  } finally {
    clearTimeout(timer);
  }
  return last;
}

export function undoOperation(id: string, flags: OperationFlags, output: Output): Promise<number> {
  return withCluster({ ...flags, keeps: true, operationId: id }, output, async (target) => {
    const { kind, isRedo, progress, writesPerKey: places } = await operation(target, id);
    if (flags.dryRun) return previewUndo(target, id, flags, output);
    const maxWrites = progress.changed + progress.uncertain;
    const done = undoneText(kind === 'undo' && !isRedo, places);
    const plan: OperationPlan = { maxWrites, places, done, skipped: 0, download: flags.download };
    const input = { clusterId: target.clusterId, id, rules: rulesOf(flags) };
    return runOperation(target, 'keys.bulkUndo', input, plan, flags, output);
  });
}

function undoneText(isRedo: boolean, writesPerKey: number): string {
  if (isRedo) return 'changed again';
  return writesPerKey === 1 ? 'restored' : 'moved back';
}

async function previewUndo(
  target: Target,
  id: string,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  const { client, clusterId } = target;
  const input = { clusterId, id, listsAll: listsAllKeys(flags), rules: rulesOf(flags) };
  const check = await withUndoHistory(target, { ...flags, id }, output, (ifExpensive) =>
    client.call('keys.undoCheck', { ...input, ifExpensive }),
  );
  if (check.mayRestoreDeleted) output.err(UNCHECKED_DELETIONS);
  printDryRun(check, { json: undoJson(check), text: undoText(check, flags) }, flags, output);
  return EXIT_OK;
}

function undoJson(check: PlanPreview): object {
  const { writes: restores, deletes, skipped, uncertain, mayRestoreDeleted } = check;
  const toJson = ({ key, verdict, movedFrom }: PlannedKey): object => ({
    ...asText('key', key),
    isDeleted: verdict === 'delete',
    movedFrom: movedFrom && toJson(movedFrom),
  });
  const sample = check.sample.map(toJson);
  return { restores, deletes, skipped, uncertain, mayRestoreDeleted, sample };
}

function undoText(check: PlanPreview, flags: OperationFlags): string {
  const { sample, writes, deletes } = check;
  const toLine = ({ key, verdict, movedFrom }: PlannedKey): string =>
    `${verdict === 'delete' ? 'delete ' : 'restore'} ${formatBytes(key, flags)}${movedFrom ? `\n  ${toLine(movedFrom)}` : ''}`;
  const heading = outcomeText(writes + deletes, 'restored', deletes, 'would be ');
  return `${heading}\n${keyLines(sample.map(toLine), writes + deletes)}${noticesOf('undo', check)}`;
}

export function resumeOperation(
  id: string,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  return withCluster({ ...flags, keeps: true, operationId: id }, output, async (target) => {
    const { writesPerKey: places, total, undoes } = await operation(target, id);
    // An undo counts writes. Other operations count keys, and know their total only after a transaction.
    const maxWrites = total * (undoes === null ? places : 1) || undefined;
    const plan: OperationPlan = {
      maxWrites,
      places,
      done: 'changed',
      skipped: 0,
      download: flags.download,
    };
    const input = { clusterId: target.clusterId, id };
    return runOperation(target, 'keys.resume', input, plan, flags, output);
  });
}

export function forgetOperation(
  id: string,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  return withCluster({ ...flags, keeps: true, operationId: id }, output, async (target) => {
    await operation(target, id);
    await target.client.call('keys.forget', { clusterId: target.clusterId, id });
    output.out(
      flags.json === true ? jsonLine({ forgotten: id }) : `Deleted ${id} and its undo data\n`,
    );
    return EXIT_OK;
  });
}

async function operationsOf({ client, clusterId }: Target): Promise<KeyOperation[]> {
  let all: KeyOperation[] = [];
  await client.follow('keys.operations', { clusterId }, (operations) => {
    all = operations;
    return true;
  });
  return all;
}

/** Throws NotFound. */
async function operation(target: Target, id: string): Promise<KeyOperation> {
  const all = await operationsOf(target);
  const found = all.find((one) => one.id === id);
  if (found !== undefined) return found;
  const { again, byAddress } = target;
  // The IDs of a list ascend.
  const isGone = all.some((one) => Number(one.id.slice(1)) > Number(id.slice(1)));
  const hint =
    byAddress === undefined || isGone
      ? `to list the operations, run: ${suggest(['keys', 'operations'], again)}`
      : `pass the same --endpoints as when it was started; ${byAddress} has its own list`;
  const message = `there is no operation ${id}${isGone ? '; it has expired or was deleted' : ''}`;
  throw await notInList(target, 'NotFound', message, hint);
}

/** Limits the statement to the list of these credentials if the cluster has another. */
async function notInList(
  target: Target,
  code: ContractErrorCode,
  message: string,
  hint: string,
): Promise<Error> {
  const otherList = await target.otherList?.();
  if (otherList === undefined) return new CodedError(code, message, { hint });
  return new CodedError(code, `${message} for these credentials`, { hint: otherList });
}

function rowOf(flags: EscapeOptions): (operation: KeyOperation) => string[] {
  return (one) => {
    const { id, kind, undoes, targets, targetCount, startedAtMs } = one;
    const [first] = targets.map(
      ({ key, isPrefix }) => `${formatBytes(key, flags)}${isPrefix ? '…' : ''}`,
    );
    const more = targetCount > 1 ? ` and ${targetCount - 1} more` : '';
    const name = one.reverts === undefined ? (one.edit?.verb ?? kind) : 'revert';
    const verb = one.isRedo ? 'redo' : undoes === null ? name : kind;
    const what =
      [verb, undoes ?? first ?? one.file].filter((part) => part !== undefined).join(' ') + more;
    const begun = new Date(startedAtMs).toISOString().slice(0, 19).replace('T', ' ');
    const { changed, uncertain, unverified = 0, undone, undoneUncertain } = countsOf(one);
    const least = Math.max(0, changed - unverified);
    const rest = changed - least + unverified + uncertain;
    const count = rest === 0 ? String(least) : `${least}, and up to ${rest} more`;
    const margin = undoneUncertain ? `, ${undoneUncertain} uncertain` : '';
    const undoneText = undone > 0 || margin ? ` (${undone} undone${margin})` : '';
    return [id, what, count + undoneText, begun, stateOf(one)];
  };
}

/** Converts writes to keys. */
function countsOf({ progress, writesPerKey }: KeyOperation): {
  changed: number;
  uncertain: number;
  unverified: number | undefined;
  undone: number;
  undoneUncertain: number | undefined;
} {
  const { changed, uncertain, unverified, undone = 0, undoneUncertain } = progress;
  return {
    changed: changed / writesPerKey,
    uncertain: uncertain / writesPerKey,
    unverified: unverified && unverified / writesPerKey,
    undone: undone / writesPerKey,
    undoneUncertain: undoneUncertain && undoneUncertain / writesPerKey,
  };
}

function stateOf({ state, error, progress }: KeyOperation): string {
  const labels: Partial<Record<KeyOperation['state'], string>> = {
    cancelled: 'interrupted',
    partlyUndone: 'partly undone',
    unreadable: error ?? state,
  };
  const label = labels[state] ?? state;
  return progress.canUndo && state !== 'running' ? `${label}, can be undone` : label;
}

function operationLine(one: KeyOperation): string {
  const { id, kind, undoes, startedAtMs, scanned, total, isRunning, canResume, error } = one;
  const { conflicts, canUndo, mayRestoreDeleted } = one.progress;
  const { changed, uncertain, unverified, ...undoCounts } = countsOf(one);
  const startedAt = new Date(startedAtMs).toISOString();
  const targets = one.targets.map(({ key, isPrefix }) => ({ ...asText('key', key), isPrefix }));
  const figures = { scanned, total, changed, conflicts, uncertain, unverified, ...undoCounts };
  const state = {
    state: one.state,
    isRunning,
    canGoOn: canResume,
    canUndo,
    error,
    mayRestoreDeleted,
  };
  const names = { edit: one.edit?.verb, file: one.file };
  return jsonLine({ id, kind, undoes, targets, startedAt, ...figures, ...state, ...names });
}

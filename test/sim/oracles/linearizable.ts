import type { History, KeyValue, KvOperation } from '../history.ts';
import { describeOperation } from './describe.ts';
import { isKv, isSerializable, possibleEffects } from './effects.ts';
import { type KeyOp, keyModel } from './key-model.ts';
import { keyOpsOf } from './key-ops.ts';
import { checkRevisionOrder } from './revision-order.ts';
import type { Truth } from './truth.ts';
import { Findings, type Violation } from './violation.ts';
import { smallestWindow } from './window.ts';
import { type Call, linearize } from './wing-gong.ts';

const NEVER = Number.POSITIVE_INFINITY;

/** A call on one key, with its operation. The deletion of a lease has no operation. */
export interface KeyCall extends Call<KeyOp> {
  operation: KvOperation | undefined;
}

/**
 * Checks that register, compare-and-swap, append and transaction histories are linearizable, in two ways: by the order
 * of revisions, and by a per-key search that ignores header revisions. Where both have the evidence, they should find
 * the same violations.
 */
export function checkLinearizable(history: History, truth: Truth): Violation[] {
  return [...checkRevisionOrder(history, truth), ...searchKeys(history, truth)];
}

/** Runs only the search. Linearizability is compositional, so each key is searched separately. */
export function searchKeys(history: History, truth: Truth): Violation[] {
  const findings = new Findings('linearizable');
  const callsOf = keyCalls(history, truth);
  for (const [key, calls] of callsOf) {
    const verdict = linearize(keyModel('absent'), calls);
    if (verdict.outcome === 'linearizable') continue;
    const name = JSON.stringify(key);
    if (verdict.outcome === 'undecided') {
      findings.add('undecided', `${name}: the search of ${calls.length} calls was given up`);
      continue;
    }
    const window = smallestWindow(calls, 'absent');
    const ids = window.calls.flatMap(({ operation }) => operation?.id ?? []);
    const lines = window.calls.map((call) => `\n  ${describeCall(call)}`).join('');
    const from = window.initial === 'any' ? 'from any initial state' : 'from no key';
    const message = `${name}: no order of these explains their responses, ${from}:${lines}`;
    findings.add('search', message, ids);
  }
  return findings.list;
}

function describeCall({ operation, complete, invoke }: KeyCall): string {
  if (operation === undefined)
    return `deleted with its lease between ${invoke} ms and ${complete} ms`;
  const optional = operation.outcome.ok && complete === NEVER ? ' (perhaps earlier)' : '';
  return `${describeOperation(operation)}${optional}`;
}

/** Returns the calls of each key. The order of revisions determines the effect of a call without a response. */
export function keyCalls(history: History, truth: Truth): Map<string, KeyCall[]> {
  const operations = history.operations.filter(isKv);
  const callsOf = new Map<string, KeyCall[]>();
  const keys = new Set(truth.keys);
  for (const { key, kind } of operations) if (kind !== 'range') keys.add(key);
  const seenBy = firstSeen(operations, truth);
  const revisionOf = new Map<number, number>();
  for (const { revision, writer } of truth.revisions.values()) {
    if (writer !== undefined) revisionOf.set(writer.id, revision);
  }
  const add = (key: string, call: KeyCall): void => {
    const calls = callsOf.get(key);
    if (calls === undefined) callsOf.set(key, [call]);
    else calls.push(call);
  };
  const unique = namesAreUnique(operations);
  const droppable = truth.isComplete && unique;
  if (unique) learnFromReads(operations, revisionOf);
  for (const operation of operations) {
    if (!takesPart(operation)) continue;
    const revision = revisionOf.get(operation.id);
    if (!operation.outcome.ok && revision === undefined) {
      if (truth.isExact || (droppable && isIdentifiable(operation, truth))) continue;
    }
    const call = timesOf(operation, revision, seenBy);
    for (const [key, op] of keyOpsOf(operation, keys)) {
      add(key, {
        ...call,
        op: operation.outcome.ok ? op : attributed(operation, op, revision),
        operation,
      });
    }
  }
  const grantedMs = new Map<string, number>();
  for (const { kind, lease, atMs, keys: taken, revision } of history.leases) {
    if (kind === 'granted') {
      grantedMs.set(lease, atMs);
      continue;
    }
    const gone = { kind: 'delete', deleted: true } as const;
    const op = { guards: [], foreignGuards: false, succeeded: true, revision, failure: [] };
    const invoke = Math.min(grantedMs.get(lease) ?? 0, atMs);
    const call = { invoke, complete: atMs, operation: undefined };
    for (const key of taken) add(key, { ...call, op: { ...op, success: [gone] } });
  }
  return callsOf;
}

function takesPart(operation: KvOperation): boolean {
  const { outcome } = operation;
  if (isSerializable(operation) || (!outcome.ok && outcome.error === 'definite')) return false;
  if (operation.kind === 'get' || operation.kind === 'range') {
    return outcome.ok && operation.input.revision === 0;
  }
  return true;
}

/** Completes a call without a response from the revision attributed to it, if any. */
function attributed(operation: KvOperation, op: KeyOp, revision: number | undefined): KeyOp {
  const mustSucceed = revision !== undefined && writesOnlyIfItSucceeds(operation);
  return { ...op, revision, succeeded: mustSucceed ? true : op.succeeded };
}

function writesOnlyIfItSucceeds(operation: KvOperation): boolean {
  if (operation.kind === 'cas' || operation.kind === 'append') return true;
  return operation.kind === 'txn' && operation.input.failure.every(({ kind }) => kind === 'get');
}

function timesOf(
  operation: KvOperation,
  revision: number | undefined,
  seenBy: (revision: number) => number,
): { invoke: number; complete: number } {
  const invoke = operation.invokedMs;
  if (operation.outcome.ok) return { invoke, complete: operation.returnedMs };
  // The call must have taken effect once its revision or a later one is visible.
  return { invoke, complete: revision === undefined ? NEVER : Math.max(invoke, seenBy(revision)) };
}

/** Returns a function for the latest time at which a revision became visible: in a response, or applied by a member. */
function firstSeen(operations: readonly KvOperation[], truth: Truth): (revision: number) => number {
  const responses = operations.flatMap(({ outcome, returnedMs }) =>
    outcome.ok ? [{ revision: outcome.output.revision, returnedMs }] : [],
  );
  for (const { revision, appliedMs } of truth.revisions.values()) {
    if (appliedMs !== undefined) responses.push({ revision, returnedMs: appliedMs });
  }
  responses.sort((a, b) => b.revision - a.revision);
  let earliest = NEVER;
  for (const response of responses) {
    earliest = Math.min(earliest, response.returnedMs);
    response.returnedMs = earliest;
  }
  return (revision) => {
    let low = 0;
    let high = responses.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((responses[middle]?.revision as number) >= revision) low = middle + 1;
      else high = middle;
    }
    return responses[low - 1]?.returnedMs ?? NEVER;
  };
}

/** Derives the revision of a put with a lost response from reads of its value. */
function learnFromReads(operations: readonly KvOperation[], revisionOf: Map<number, number>): void {
  const lost = new Map<string, number>();
  for (const operation of operations) {
    if (operation.outcome.ok || revisionOf.has(operation.id)) continue;
    for (const { type, key, value } of possibleEffects(operation)) {
      if (type === 'put') lost.set(`${key}\n${value}`, operation.id);
    }
  }
  for (const operation of operations) {
    for (const { key, value, modRevision } of shownBy(operation)) {
      const id = lost.get(`${key}\n${value}`);
      if (id !== undefined && !revisionOf.has(id)) revisionOf.set(id, modRevision);
    }
  }
}

function shownBy({ outcome }: KvOperation): KeyValue[] {
  if (!outcome.ok) return [];
  const { output } = outcome;
  if ('kvs' in output) return output.kvs;
  if ('kv' in output) return output.kv === undefined ? [] : [output.kv];
  if (!('steps' in output)) return [];
  return output.steps.flatMap((step) => (step.kind === 'get' ? (step.kv ?? []) : []));
}

/**
 * Returns true if each value identifies its put. Only then does an unobserved value prove that the put never happened.
 */
function namesAreUnique(operations: readonly KvOperation[]): boolean {
  const seen = new Set<string>();
  for (const operation of operations) {
    for (const { type, key, value } of possibleEffects(operation)) {
      const name = `${key}\n${value}`;
      if (type === 'put' && seen.has(name)) return false;
      seen.add(name);
    }
  }
  return true;
}

/** Returns true if any write of the operation would be identifiable among the revisions. */
function isIdentifiable(operation: KvOperation, truth: Truth): boolean {
  if (operation.kind === 'delete') return truth.isDeletionIdentifiable(operation.key);
  return possibleEffects(operation).every(({ type }) => type === 'put');
}

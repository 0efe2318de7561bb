import { needsReveal } from '#common/values/preview.ts';
import { isSensitive } from '#common/values/sensitive.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { parseLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, isPlainText, plainText, typedBytes, utf8Encode } from '#lib/bytes.ts';
import type { Comparison, KeyOperation, Transaction } from '#lib/code/actions.ts';

export type Target = Comparison['target'];
export type Operator = Comparison['operator'];
export type Kind = KeyOperation['kind'];
export type Branch = 'success' | 'failure';

/** A comparison as typed in the form. */
export interface CompareRow {
  id: number;
  target: Target;
  key: string;
  operator: Operator;
  value: string;
}

/** An operation as typed in the form. */
export interface OpRow {
  id: number;
  kind: Kind;
  key: string;
  /** For get and delete: whether `key` is a prefix. */
  isPrefix: boolean;
  /** For put only. */
  value: string;
  /** For put only: the lease ID in hex, or empty for no lease. */
  lease: string;
  /** The key for which `lease` was filled in. It is absent if the user has typed the lease. */
  leaseKey?: string | undefined;
}

/** The validation errors of a row. */
export type RowProblem = 'noKey' | 'notNumber' | 'notHex';

export interface TxnText {
  compare: Omit<CompareRow, 'id'>[];
  success: Omit<OpRow, 'id' | 'leaseKey'>[];
  failure: Omit<OpRow, 'id' | 'leaseKey'>[];
}

/** The transaction form. `transaction` is its parsed value. */
export class TxnDraft {
  compare = $state<CompareRow[]>([]);
  success = $state<OpRow[]>([]);
  failure = $state<OpRow[]>([]);
  #nextId = 1;

  readonly problems = $derived.by(() => {
    const problems = new Map<number, RowProblem>();
    for (const row of this.compare) note(problems, row.id, compareProblem(row));
    for (const row of [...this.success, ...this.failure]) note(problems, row.id, opProblem(row));
    return problems;
  });

  readonly isEmpty = $derived(
    this.compare.length + this.success.length + this.failure.length === 0,
  );

  /** Null if the form is empty or any row is invalid. */
  readonly transaction = $derived.by((): Transaction | null => {
    if (this.isEmpty || this.problems.size > 0) return null;
    return {
      kind: 'txn',
      compare: this.compare.map(toComparison),
      success: this.success.map(toOperation),
      failure: this.failure.map(toOperation),
    };
  });

  /** Starts a guarded put that keeps a key's value and lease, or a read if the form must not or cannot show the value. */
  preset(detail: KeyDetail | null): void {
    const key = detail === null ? '' : displayBytes(detail.key);
    const value = detail === null ? '' : formText(detail);
    const kind = value === null ? 'get' : 'put';
    this.load({
      compare: [{ key, target: 'mod', operator: '=', value: String(detail?.modRevision ?? 0) }],
      success: [{ kind, key, isPrefix: false, value: value ?? '', lease: detail?.lease ?? '' }],
      failure: [],
    });
  }

  addCompare(key = ''): number {
    const id = this.#nextId++;
    this.compare.push({ id, target: 'mod', key, operator: '=', value: '0' });
    return id;
  }

  addOperation(branch: Branch, kind: Kind = 'put', key = ''): number {
    const id = this.#nextId++;
    this[branch].push({ id, kind, key, isPrefix: false, value: '', lease: '' });
    return id;
  }

  remove(id: number): void {
    this.compare = this.compare.filter((row) => row.id !== id);
    this.success = this.success.filter((row) => row.id !== id);
    this.failure = this.failure.filter((row) => row.id !== id);
  }

  clear(): void {
    this.load({ compare: [], success: [], failure: [] });
  }

  load({ compare, success, failure }: TxnText): void {
    this.compare = compare.map((row) => ({ ...row, id: this.#nextId++ }));
    this.success = success.map((row) => ({ ...row, id: this.#nextId++, leaseKey: row.key }));
    this.failure = failure.map((row) => ({ ...row, id: this.#nextId++, leaseKey: row.key }));
  }

  get text(): TxnText {
    return {
      compare: this.compare.map(({ id: _, ...row }) => row),
      success: this.success.map(textOf),
      failure: this.failure.map(textOf),
    };
  }
}

/** Returns the lease that a put shows and uses. One that was filled in for a key never passes to another key. */
export function leaseOf({ key, lease, leaseKey = key }: OpRow): string {
  return leaseKey === key ? lease : '';
}

export function chooseLease(row: OpRow, lease: string): void {
  row.lease = lease;
  row.leaseKey = undefined;
}

function textOf(row: OpRow): TxnText['success'][number] {
  const { kind, key, isPrefix, value } = row;
  return { kind, key, isPrefix, value, lease: leaseOf(row) };
}

function formText({ key, value }: KeyDetail): string | null {
  if (!isPlainText(value) || isSensitive(key, value) || needsReveal(key, value)) return null;
  const text = plainText(value);
  // A text area drops carriage returns.
  return text.includes('\r') ? null : text;
}

function note(problems: Map<number, RowProblem>, id: number, problem: RowProblem | null): void {
  if (problem !== null) problems.set(id, problem);
}

function compareProblem({ key, target, value }: CompareRow): RowProblem | null {
  if (key === '') return 'noKey';
  return target === 'value' || /^\d{1,15}$/.test(value) ? null : 'notNumber';
}

function opProblem(row: OpRow): RowProblem | null {
  const { kind, key, lease } = textOf(row);
  if (key === '') return 'noKey';
  if (kind !== 'put') return null;
  return lease === '' || parseLeaseId(lease) !== null ? null : 'notHex';
}

function toComparison({ key, target, operator, value }: CompareRow): Comparison {
  const wanted = target === 'value' ? utf8Encode(value) : Number(value);
  return { key: typedBytes(key), target, operator, value: wanted };
}

function toOperation(row: OpRow): KeyOperation {
  const { kind, key, value, lease, isPrefix } = textOf(row);
  const bytes = typedBytes(key);
  if (kind !== 'put') return { kind, key: bytes, ...(isPrefix ? { prefix: true } : {}) };
  return {
    kind,
    key: bytes,
    value: utf8Encode(value),
    ...(lease === '' ? {} : { lease: parseLeaseId(lease) ?? lease }),
  };
}

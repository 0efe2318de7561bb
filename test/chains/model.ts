/**
 * What operations may write, must write and have written. Unlike the app, which derives an operation's state from
 * counts, the model follows each key.
 */
import assert from 'node:assert/strict';
import { MAX_EDITS_KEPT, MAX_OPERATIONS_KEPT } from '#contract/keys/operations.ts';
import type { Commit, Row } from './cluster.ts';

export type Change =
  | { kind: 'delete'; from: string }
  | { kind: 'copy' | 'move'; from: string; to: string; overwrite: boolean }
  | { kind: 'import'; values: Record<string, string>; overwrite: boolean }
  | { kind: 'lease'; from: string; lease: bigint }
  /** The results of a save and of a revert are known in advance. */
  | { kind: 'save' | 'revert'; rows: ReadonlyMap<string, Row> };

/** What the user counts as one key. An operation and all its undos share it. */
export interface Unit {
  /** The keys that are written together: the destination, and the source if that is deleted. */
  keys: string[];
  source?: string;
  target?: string;
  /** The preview counted it as a change. */
  isPlanned: boolean;
  /** Its source has been deleted, or its destination has had the value, so it may be left out without a report. */
  isMoot: boolean;
  /** The revision of its last write or, before that, of the preview. */
  revision: number;
  /** True while the original change is in effect. */
  isApplied: boolean;
  /** Its destination existed at the preview. */
  hadTarget: boolean;
}

export class Operation {
  id = '';
  /** The cluster's revision before the step of the chain in which it started. */
  startRevision = Number.POSITIVE_INFINITY;
  readonly change: Change;
  readonly units: Unit[];
  readonly parent: Operation | null;
  readonly undos: Operation[] = [];
  /** True for the original and for a redo. */
  readonly applies: boolean;
  readonly written = new Map<Unit, { before: Row[]; after: Row[]; revision: number }>();
  /** Keys that the preview excluded because their destination exists, or all keys if it has excluded every one. */
  occupied = 0;
  isFinished = false;
  isListed = true;
  wasKilled = false;
  /** It has restored a key although another client had deleted that since. */
  hasRevived = false;
  /** It was killed, and the app has not checked its last transactions yet. */
  isUnsettled = false;

  constructor(change: Change, units: Unit[], parent: Operation | null = null) {
    this.change = change;
    this.units = units;
    this.parent = parent;
    this.applies = !parent?.applies;
  }

  get root(): Operation {
    return this.parent?.root ?? this;
  }

  /** A save and its undos are all or nothing. */
  get isEdit(): boolean {
    return this.change.kind === 'save';
  }

  get inEffect(): Unit[] {
    return [...this.written.keys()].filter(({ isApplied }) => isApplied === this.applies);
  }

  get reverted(): number {
    return this.written.size - this.inEffect.length;
  }

  get isSuperseded(): boolean {
    if (this.parent === null || !this.parent.#matters) return false;
    const later = this.parent.undos.slice(this.parent.undos.indexOf(this) + 1);
    return this.parent.isSuperseded || later.some((one) => one.#matters);
  }

  get #matters(): boolean {
    return this.isListed || this.written.size > 0;
  }

  planUndo(): Operation {
    return new Operation(this.change, this.units, this);
  }
}

export class Model {
  readonly operations: Operation[] = [];
  readonly #rows = new Map<string, Row>();
  /** The commits that changed each key, oldest first. */
  readonly #commits = new Map<string, Commit[]>();
  readonly #endedLeases = new Set<bigint>();
  /** The operation that wrote each revision. */
  readonly #writers = new Map<number, Operation>();
  #revision = 0;
  #stepStart = 0;
  #compactedAt = 0;

  beginStep(): void {
    this.#stepStart = this.#revision;
  }

  /** A deletion up to this revision may have left no trace. */
  noteCompaction(revision: number): void {
    this.#compactedAt = revision;
  }

  plan(change: Change): Operation {
    const operation = new Operation(change, []);
    for (const names of this.#namesOf(change)) {
      const { source, target } = names;
      const keys = [target, change.kind === 'copy' ? undefined : source].flatMap(
        (key) => key ?? [],
      );
      const state = { isPlanned: false, isMoot: false, isApplied: false, revision: this.#revision };
      const unit: Unit = { ...names, keys, ...state, hadTarget: this.row(target) !== null };
      operation.units.push(unit);
      if (this.#isUpToDate(change, unit)) continue;
      if (this.#isLeftOut(change, unit)) continue;
      unit.isPlanned = !('overwrite' in change) || change.overwrite || !unit.hadTarget;
      if (!unit.isPlanned) operation.occupied += 1;
    }
    const { units } = operation;
    if (!units.some((unit) => unit.isPlanned || this.#isUpToDate(change, unit))) {
      operation.occupied = units.length;
    }
    return operation;
  }

  add(operation: Operation, id: string): void {
    operation.id = id;
    operation.startRevision = this.#stepStart;
    operation.parent?.undos.push(operation);
    this.operations.push(operation);
  }

  /** Throws if the app has written anything that `running` may not write. */
  apply(commit: Commit, running: Operation | null): void {
    if (commit.isByApp) {
      assert(running, 'keys were written although no operation ran');
      this.#attribute(commit, running);
      this.#writers.set(commit.revision, running);
    }
    if (commit.endedLease) this.#endedLeases.add(commit.endedLease);
    this.#revision = commit.revision;
    for (const [key, row] of commit.rows) {
      this.#rows.set(key, row);
      this.#commits.set(key, [...(this.#commits.get(key) ?? []), commit]);
    }
    for (const { change, units } of this.operations.filter(({ isFinished }) => !isFinished)) {
      for (const unit of units) {
        const isGone = unit.source !== undefined && !this.row(unit.source);
        unit.isMoot ||= isGone || this.#isUpToDate(change, unit) || this.#isLeftOut(change, unit);
      }
    }
  }

  /** Returns the units that the operation must still write, because nothing stands in their way. */
  due(operation: Operation): Unit[] {
    const { parent } = operation;
    // The app knows of the user's later steps from their journals, and an undo that was under way may have skipped the key.
    const isKnown = (key: string, unit: Unit): boolean =>
      parent !== null &&
      this.#isAsWritten(key, unit) &&
      this.commitsOf(key).every(({ revision }) => {
        const writer = this.#writers.get(revision);
        const isRecorded = writer?.isListed && !writer.wasKilled;
        return revision <= unit.revision || (isRecorded && revision <= operation.startRevision);
      });
    const due = this.allowed(operation).filter(
      (unit) =>
        (unit.isPlanned || operation.parent !== null) &&
        unit.keys.every((key) => this.#isUntouched(key, unit) || isKnown(key, unit)),
    );
    // The undo of a save is refused entirely for any key that it would restore.
    const isBlocked = operation.isEdit && due.length < (parent?.inEffect.length ?? 0);
    return isBlocked ? [] : due;
  }

  /** Returns the units that the operation may write now. */
  allowed(operation: Operation): Unit[] {
    return operation.units.filter((unit) => this.#allowedRows(operation, unit) !== null);
  }

  row(key = ''): Row {
    return this.#rows.get(key) ?? null;
  }

  /** Returns the commits that changed a key, oldest first. */
  commitsOf(key: string): readonly Commit[] {
    return this.#commits.get(key) ?? [];
  }

  /** Returns whether a key was deleted after a revision, other than by an undo that the app still lists. */
  isDeletedAgain(key: string, after: number): boolean {
    return this.commitsOf(key).some(({ revision, rows }) => {
      const undo = this.#writers.get(revision);
      const isUndone = undo !== undefined && !undo.applies && undo.isListed;
      return revision > after && rows.get(key) === null && !isUndone;
    });
  }

  /** Saves, reverts and the other operations are counted separately. One counts as one with its undos and redos. */
  isBeyondLimit(operation: Operation): boolean {
    const groupOf = ({ change }: Operation) => ('rows' in change ? change.kind : 'bulk');
    const group = this.operations.filter((one) => groupOf(one) === groupOf(operation));
    const newer = group.slice(group.indexOf(operation)).map(({ root }) => root);
    const limit = operation.isEdit ? MAX_EDITS_KEPT : MAX_OPERATIONS_KEPT;
    return new Set(newer).size > limit;
  }

  get isCompacted(): boolean {
    return this.#compactedAt > 0;
  }

  hasEnded(lease: bigint): boolean {
    return this.#endedLeases.has(lease);
  }

  /** Returns whether the end of a lease is all that has happened to a key since its unit was written. */
  hasOnlyExpired(key: string, unit: Unit): boolean {
    const later = this.#commits.get(key)?.filter(({ revision }) => revision > unit.revision);
    return later?.length === 1 && later[0]?.endedLease !== undefined;
  }

  #attribute({ rows, revision }: Commit, running: Operation): void {
    const units = running.units.filter(({ keys }) => keys.some((key) => rows.has(key)));
    assert.equal(units.flatMap(({ keys }) => keys).length, rows.size, 'an unplanned write');
    for (const unit of units) {
      const after = unit.keys.map((key) => rows.get(key) as Row);
      assert.deepEqual(after, this.#allowedRows(running, unit), `a wrong write: ${unit.keys}`);
      running.hasRevived ||= unit.keys.some((key) =>
        this.#isDeletedSince(key, unit.revision, running),
      );
      running.written.set(unit, { before: unit.keys.map((key) => this.row(key)), after, revision });
      Object.assign(unit, { revision, isApplied: running.applies });
    }
  }

  /** Returns what the operation may write to the keys of a unit now, or null. */
  #allowedRows(operation: Operation, unit: Unit): Row[] | null {
    if (operation.written.has(unit) || unit.isApplied === operation.applies) return null;
    if (operation.parent !== null) return this.#restoredRows(operation, unit);
    const { change } = operation;
    const { source, target = '' } = unit;
    if (source !== undefined && !this.#isUntouched(source, unit)) return null;
    if (change.kind === 'delete') return [null];
    if (change.kind === 'lease') {
      const value = this.#valueOf(change, unit);
      return unit.isPlanned && !this.hasEnded(change.lease)
        ? [{ value, lease: change.lease }]
        : null;
    }
    const present = this.row(target);
    if ('rows' in change) {
      const row = change.rows.get(target) ?? null;
      const holds = unit.hadTarget ? this.#isUntouched(target, unit) : present === null;
      return holds && !this.hasEnded(row?.lease ?? 0n) ? [row] : null;
    }
    // A destination that was deleted after the preview is created again.
    if (present && !(unit.isPlanned && this.#isUntouched(target, unit))) return null;
    if (this.#isLeftOut(change, unit)) return null;
    const row = {
      value: this.#valueOf(change, unit),
      lease: present?.lease || (this.row(source)?.lease ?? 0n),
    };
    return change.kind === 'move' ? [row, null] : [row];
  }

  #restoredRows(operation: Operation, unit: Unit): Row[] | null {
    const { parent, isEdit, change } = operation;
    const write = parent?.written.get(unit);
    if (write === undefined) return null;
    const rows: Row[] = [];
    for (const [i, key] of unit.keys.entries()) {
      const [before = null, exists] = [write.before[i], this.row(key) !== null];
      if (exists !== (write.after[i] !== null)) return null;
      if (exists && !this.#isAsWritten(key, unit)) return null;
      const readableAfter = Math.max(unit.revision, this.#compactedAt);
      if (this.#isDeletedSince(key, readableAfter, operation)) return null;
      const hasExpired = before !== null && this.#endedLeases.has(before.lease);
      if (hasExpired && (isEdit || !exists || change.kind === 'lease')) return null;
      rows.push(hasExpired ? null : before);
    }
    return rows;
  }

  /** Returns whether a key is as its unit has left it, because the user has undone every later change, if there was any. */
  #isAsWritten(key: string, unit: Unit): boolean {
    const last = this.commitsOf(key).at(-1)?.revision ?? 0;
    return this.#originOf(key, last) === this.#originOf(key, unit.revision);
  }

  /** Follows an undo or a redo back to the commit whose result it has restored. Any other commit is its own origin. */
  #originOf(key: string, revision: number): number {
    const { parent, units = [] } = this.#writers.get(revision) ?? {};
    const unit = units.find(({ keys }) => keys.includes(key));
    const inverted = unit && parent?.written.get(unit);
    if (!inverted) return revision;
    const commits = this.commitsOf(key);
    const previous = commits.findLast((one) => one.revision < inverted.revision);
    const restored = commits.find((one) => one.revision === revision)?.rows.get(key);
    if (!restored !== !previous?.rows.get(key)) return revision;
    return this.#originOf(key, previous?.revision ?? 0);
  }

  /**
   * Returns whether an undo must respect a deletion after a revision. etcd can only require that a key is missing, so an
   * undo cannot notice a deletion while it runs, nor one before a transaction that was in flight at a kill is sent again.
   * A deletion by an undo, or one that the user has undone, is a step back.
   */
  #isDeletedSince(key: string, after: number, { parent, wasKilled }: Operation): boolean {
    if (parent === null || wasKilled) return false;
    const later = this.commitsOf(key).filter(({ revision }) => revision > after);
    const lastUndo = later.findLast(({ revision }) => this.#writers.get(revision)?.parent);
    return later.some(({ revision, rows, isByApp }) => {
      const isStepBack = isByApp && revision <= (lastUndo?.revision ?? 0);
      return revision <= this.#stepStart && rows.get(key) === null && !isStepBack;
    });
  }

  #namesOf(change: Change): Pick<Unit, 'source' | 'target'>[] {
    if (change.kind === 'import') return Object.keys(change.values).map((target) => ({ target }));
    if ('rows' in change) return [...change.rows.keys()].map((target) => ({ target }));
    return [...this.#rows]
      .filter(([key, row]) => row !== null && key.startsWith(change.from))
      .map(([source]) =>
        change.kind === 'copy' || change.kind === 'move'
          ? { source, target: source.replace(change.from, change.to) }
          : { source },
      );
  }

  #isUpToDate(change: Change, unit: Unit): boolean {
    if (change.kind === 'lease') return this.row(unit.source)?.lease === change.lease;
    const present = this.row(unit.target);
    if (present?.value !== this.#valueOf(change, unit)) return false;
    return change.kind === 'import' || change.kind === 'copy';
  }

  #isLeftOut(change: Change, { source }: Unit): boolean {
    return change.kind === 'copy' && Boolean(this.row(source)?.lease);
  }

  #valueOf(change: Change, { source, target = '' }: Unit): string {
    return (change.kind === 'import' ? change.values[target] : this.row(source)?.value) ?? '';
  }

  #isUntouched(key: string, { revision }: Unit): boolean {
    return (this.#commits.get(key)?.at(-1)?.revision ?? 0) <= revision;
  }
}

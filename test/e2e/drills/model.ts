/** Records what each revision did to a team's keys, and predicts a revert from that. */
import type { Request } from './accident.ts';

/** `life` distinguishes a key from an earlier one with its name. */
type Row = { value: string; life: number } | undefined;

export interface Change {
  revision: number;
  key: string;
  /** The value after the change, or null for a deletion. */
  value: string | null;
  kind: 'created' | 'changed' | 'deleted';
  before: Row;
  after: Row;
}

export class TeamLog {
  /** Oldest first. */
  readonly changes: Change[] = [];
  readonly #rows = new Map<string, Row>();
  readonly #accident = new Set<number>();

  get firstOfAccident(): number {
    return Math.min(...this.#accident);
  }

  isAccident(revision: number): boolean {
    return this.#accident.has(revision);
  }

  add(revision: number, request: Request, isAccident: boolean): void {
    if (isAccident) this.#accident.add(revision);
    for (const { key: name, value, isPrefix } of request) {
      const keys = isPrefix ? [...this.#rows.keys()].filter((one) => one.startsWith(name)) : [name];
      for (const key of keys) {
        const before = this.#rows.get(key);
        const after = value === null ? undefined : { value, life: before?.life ?? revision };
        if (before === after) continue;
        const kind = (after === undefined && 'deleted') || (before ? 'changed' : 'created');
        this.changes.push({ revision, key, value, kind, before, after });
        this.#rows.set(key, after);
      }
    }
  }

  /**
   * Returns the value of each key after reverting some changes one by one, newest first. A revert that has read the
   * later history also skips a key that was deleted again.
   */
  revert(changes: readonly Change[], seesDeletions: boolean): Map<string, string | undefined> {
    const rows = new Map(this.#rows);
    const lastOf = (some: readonly Change[]) => new Map(some.map((one) => [one.key, one]));
    const [last, lastChosen] = [lastOf(this.changes), lastOf(changes)];
    const isDeletedAgain = (key: string) =>
      last.get(key) !== lastChosen.get(key) &&
      [last, lastChosen].every((some) => some.get(key)?.kind === 'deleted');
    for (const { key, before, after } of changes.toReversed()) {
      if (seesDeletions && isDeletedAgain(key)) continue;
      const present = rows.get(key);
      if (present?.value !== after?.value || (!before && present?.life !== after?.life)) continue;
      rows.set(key, before && { value: before.value, life: (present ?? before).life });
    }
    return new Map([...rows].map(([key, row]) => [key, row?.value]));
  }
}

/** A guarantee that a recorded run violates. */
export interface Violation {
  /** The name of the oracle's file. */
  oracle: string;
  /** The name of the guarantee within that oracle. */
  rule: string;
  /** A description of the observed and the expected behaviour. */
  message: string;
  /** The ids of the operations that show the violation, if any. */
  operations: number[];
}

/** Collects one oracle's violations in a uniform format. */
export class Findings {
  readonly #oracle: string;
  readonly list: Violation[] = [];

  constructor(oracle: string) {
    this.#oracle = oracle;
  }

  add(rule: string, message: string, operations: number[] = []): void {
    this.list.push({ oracle: this.#oracle, rule, message, operations });
  }
}

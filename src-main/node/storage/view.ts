import { assert } from '#base/assert.ts';
import type { LmdbEnvironment } from './environment.ts';
import type { ReadTransaction, TableCursor } from './table-cursor.ts';
import type { RangeBounds, Row, StateView, TableName } from './types.ts';

/** One reader's view of a file: its read transaction and its open cursors. */
export class ReadView implements StateView {
  /** Set once the transaction is held. */
  environment: LmdbEnvironment | undefined;
  readonly ready: Promise<void>;
  readonly #onEnd: (view: ReadView) => void;
  readonly #ready = Promise.withResolvers<void>();
  #transaction: ReadTransaction | undefined;
  readonly #cursors = new Set<TableCursor>();
  #failure: Error | undefined;
  #ended = false;

  constructor(onEnd: (view: ReadView) => void) {
    this.#onEnd = onEnd;
    this.ready = this.#ready.promise;
    // The failure of an unread view must not crash the process as an unhandled rejection.
    this.ready.catch(() => {});
  }

  begin(environment: LmdbEnvironment): void {
    if (this.#ended) return;
    this.environment = environment;
    this.#transaction = environment.beginRead();
    this.#ready.resolve();
  }

  get(table: TableName, key: Uint8Array): Buffer | undefined {
    this.check();
    const transaction = this.#transaction as ReadTransaction;
    return (this.environment as LmdbEnvironment).get(table, key, transaction);
  }

  peek(table: TableName, key: Uint8Array): Buffer | undefined {
    this.check();
    return (this.environment as LmdbEnvironment).peek(table, key, this.#transaction);
  }

  range(table: TableName, bounds: RangeBounds): Generator<Row, undefined> {
    return this.#rows((file, transaction) =>
      file.scan(table, bounds, { values: true, transaction }),
    );
  }

  /** Yields all rows of a table. A value may be overwritten by the next read of any table. */
  lendAll(table: TableName): Generator<Row, undefined> {
    if (table !== 'revisions') return this.range(table, {});
    return this.#rows((file, transaction) => file.lendRevisions(transaction));
  }

  *#rows(
    open: (file: LmdbEnvironment, transaction: ReadTransaction) => TableCursor,
  ): Generator<Row, undefined> {
    this.check();
    const cursor = open(this.environment as LmdbEnvironment, this.#transaction as ReadTransaction);
    this.#cursors.add(cursor);
    try {
      for (let row = cursor.next(); row !== undefined; row = cursor.next()) {
        yield row;
        this.check();
      }
    } finally {
      if (this.#cursors.delete(cursor)) cursor.close();
    }
    return undefined;
  }

  check(): void {
    if (this.#failure !== undefined) throw this.#failure;
    assert(!this.#ended, 'a released view is read');
  }

  fail(error: Error): void {
    this.#failure ??= error;
    this.#ready.reject(error);
    this.end();
  }

  /** Releases the view. The cursors must be closed before their transaction. */
  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    for (const cursor of this.#cursors) cursor.close();
    this.#cursors.clear();
    this.#transaction?.done();
    this.#onEnd(this);
  }
}

import type { RowReader } from './binary.ts';

type Scalar = Buffer | string | number | bigint | boolean | null;
export type SqlValue = Scalar | readonly Scalar[];
/** A row in text format. columns.ts decodes the values. */
export type SqlRow = readonly (string | null)[];

export interface Statement {
  text: string;
  values?: readonly SqlValue[];
  /** The name of a prepared statement; see `prepared`. */
  name?: string;
}

/** Runs statements in order. Both methods reject with the driver's error, which `isLost` and `isConflict` classify. */
export interface Session {
  run(statement: Statement): Promise<SqlRow[]>;
  /** Streams the result. `take` receives each row as it arrives, and must not keep it. */
  read(statement: Statement, take: (row: RowReader) => void): Promise<void>;
}

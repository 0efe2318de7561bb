/** An argument. Bytes need not be valid UTF-8. */
export type Word = string | Uint8Array;

export interface Command {
  /** The program, then its arguments. */
  words: readonly Word[];
  /** Environment variables for this command only. */
  env?: Readonly<Record<string, Word>>;
  /** The lines of standard input. The program must accept both LF and CRLF. */
  input?: readonly string[];
  /** Standard input comes from the previous command of a pipeline. */
  isPiped?: boolean;
  /** Keeps standard input open after the lines, because the program exits at end of file. */
  readsOn?: boolean;
  /**
   * A variable that must be set, or the program would prompt and consume a line of input. The command fails with a
   * message instead.
   */
  needs?: string | undefined;
}

/** What one or more steps of a test run found. */
export interface Result {
  passed: number;
  failed: number;
  skipped: number;
  /** A failure outside the tests has no file. */
  failures: { text: string; file?: string }[];
  durations: { file: string; ms: number }[];
}

export function combine(results: Partial<Result>[]): Result;
export function failedCheck(text: string): Result;
export function resultOfVitest(root: string, report: object, filter?: 'full' | '!full'): Result;
export function resultOfPlaywright(root: string, report: object): Result;

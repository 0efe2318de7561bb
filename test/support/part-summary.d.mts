import type { Result } from './reports.mjs';

export interface FinishedPart {
  name: string;
  /** The arguments that selected the part's files. */
  args: string[];
  ms: number;
  result: Result;
}

export function summarizeParts(parts: FinishedPart[], totalMs: number): string;

export interface Part {
  /** The number of files that run concurrently. It is highest where the tests mostly wait. */
  workers: number;
  /** Selects the part's files. A file belongs to the first part that matches it. */
  paths?: RegExp;
  /** Files of other parts, all of whose tests run again in the environment `env`. */
  repeats?: string[];
  env?: Record<string, string>;
}

export const PARTS: Record<string, Part>;
export const SERIAL: string[];
export function testFiles(): string[];
export function selectParts(
  args: string[],
  allFiles?: string[],
): (Part & { name: string; args: string[]; files: string[] })[];

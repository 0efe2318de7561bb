/** The flags and the output that all forms of `raftdeck keys list` share. */
import { EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { formatLines } from './escaping.ts';
import { type ReadFlags, rowJson } from './read.ts';
import type { RangeFlags } from './scope.ts';

export interface ListFlags extends ReadFlags, RangeFlags {
  limit?: number;
  deleted?: true;
  oneLevel?: true;
  separator?: string;
  /** False leaves out the number of keys in a folder, for which all of them must be read. */
  counts: boolean;
}

export function formatRows(
  rows: readonly Parameters<typeof rowJson>[0][],
  flags: ReadFlags,
): string {
  if (flags.json === true) return rows.map((row) => jsonLine(rowJson(row))).join('');
  return formatLines(rows, flags);
}

export async function endListing(
  code: number,
  { json }: ListFlags,
  output: Output,
): Promise<number> {
  if (code !== EXIT_OK && json === true) await output.write(jsonLine({ isPartial: true }));
  return code;
}

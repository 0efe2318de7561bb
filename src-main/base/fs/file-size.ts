import { stat } from 'node:fs/promises';
import { ifMissing } from '../errors.ts';

/** Returns the size of a file, or 0 if it does not exist. */
export function sizeOf(file: string): Promise<number> {
  return stat(file).then(({ size }) => size, ifMissing(0));
}

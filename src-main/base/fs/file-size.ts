import { stat } from 'node:fs/promises';
import { systemErrorCode } from '../errors.ts';

/** Returns the size of a file, or 0 if it does not exist. */
export async function sizeOf(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return 0;
    throw error;
  }
}

import { createReadStream } from 'node:fs';
import { CodedError, errorMessage } from '#base/errors.ts';
import { decodeText } from '#base/text-encoding.ts';
import { readAtMost } from '../read-input.ts';

/** More than any valid input, so that a wrong file fails quickly. */
const MAX_BYTES = 4 * 1024 * 1024;

/** Reads a small file, or standard input for `-`. Windows PowerShell writes UTF-16, and Notepad may add a BOM. */
export async function readTextFile(file: string): Promise<string> {
  const source = file === '-' ? process.stdin : createReadStream(file);
  const name = file === '-' ? 'standard input' : file;
  const bytes = await readAtMost(source, MAX_BYTES, name).catch((error: unknown) => {
    if (error instanceof CodedError) throw error;
    throw new CodedError('FileUnreadable', errorMessage(error));
  });
  try {
    return decodeText(bytes);
  } catch (error) {
    throw new CodedError('FileUnreadable', `cannot read ${name}: ${errorMessage(error)}`);
  }
}

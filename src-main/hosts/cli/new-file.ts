import { type FileHandle, open } from 'node:fs/promises';
import { CodedError, errorMessage } from '#base/errors.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import type { ContractErrorCode } from '#contract/errors.ts';

/**
 * Creates and fills a file. It never overwrites an existing file, and removes an incomplete one. Throws AlreadyExists,
 * and whatever `fill` throws.
 */
export async function withNewFile<T>(
  path: string,
  fill: (file: FileHandle) => Promise<T>,
): Promise<T> {
  const file = await open(path, 'wx', 0o600).catch((error: unknown) => {
    throw new CodedError<ContractErrorCode>('AlreadyExists', errorMessage(error), {
      hint: 'choose a new file name in an existing folder',
    });
  });
  try {
    const result = await fill(file);
    await file.sync();
    await file.close();
    return result;
  } catch (error) {
    await file.close();
    await cleanUp(path);
    throw error;
  }
}

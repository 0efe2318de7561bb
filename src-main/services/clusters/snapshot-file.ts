import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { isAbsolute } from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { clustersMessage } from '../../messages/clusters.ts';
import { failure } from '../shared/errors.ts';
import { TrailingDigest } from '../storage/snapshot-download.ts';

const PAGE_BYTES = 512;
const DIGEST_BYTES = 32;
/** bbolt's magic number, which follows the header of the first page. */
const MAGIC = 0xed0cdaed;
const MAGIC_AT = 16;

/**
 * Validates a snapshot before a cluster is created from it; a node would reject it only after the cluster exists.
 * Throws NotFound and InvalidArgument. With `checkedOnly`, throws Conflict for a file without a checksum, such as a
 * database copied from a data folder.
 */
export async function checkSnapshotFile(path: string, checkedOnly = false): Promise<void> {
  if (!isAbsolute(path)) throw failure('InvalidArgument', clustersMessage('notAbsolute', { path }));
  const { size, file } = await statFile(path);
  if (!file) throw failure('InvalidArgument', clustersMessage('notAFile', { path }));
  const rest = size % PAGE_BYTES;
  const digest = new TrailingDigest();
  let isBolt = false;
  for await (const chunk of createReadStream(path)) {
    const bytes: Buffer = chunk;
    if (digest.totalBytes === 0 && bytes.length >= MAGIC_AT + 4) {
      isBolt = bytes.readUInt32LE(MAGIC_AT) === MAGIC;
    }
    digest.push(bytes);
  }
  if (!isBolt || (rest !== 0 && rest !== DIGEST_BYTES)) {
    throw failure(
      'InvalidArgument',
      clustersMessage('notASnapshot', { path }),
      clustersMessage('notASnapshotHint'),
    );
  }
  if (rest === 0 && checkedOnly) {
    throw failure('Conflict', clustersMessage('snapshotNoChecksum', { path }));
  }
  if (rest === DIGEST_BYTES && !digest.finish().isVerified) {
    throw failure(
      'InvalidArgument',
      clustersMessage('snapshotCorrupt', { path }),
      clustersMessage('snapshotCorruptHint'),
    );
  }
}

async function statFile(path: string): Promise<{ size: number; file: boolean }> {
  try {
    const found = await stat(path);
    return { size: found.size, file: found.isFile() };
  } catch (error) {
    throw failure('NotFound', clustersMessage('cannotRead', { path, cause: errorMessage(error) }));
  }
}

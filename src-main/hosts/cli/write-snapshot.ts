import { CodedError } from '../../base/errors.ts';
import type { ContractErrorCode } from '../../contract/errors.ts';
import type { ContractClient } from '../control/client.ts';
import { withNewFile } from './new-file.ts';

export interface SavedSnapshot {
  node: string;
  bytes: number;
  sha256: string;
}

/** Downloads a snapshot to a new file. The file is removed unless its checksum matches. */
export function writeSnapshot(
  client: ContractClient,
  from: { clusterId: string; node?: string },
  path: string,
): Promise<SavedSnapshot> {
  let node = '';
  let result: SavedSnapshot | undefined;
  return withNewFile(path, async (file) => {
    await client.follow('storage.snapshot', from, async (item) => {
      if (item.kind === 'opened') node = item.node;
      else if (item.kind === 'chunk') await file.writeFile(item.bytes);
      else if (item.isVerified) result = { node, bytes: item.totalBytes, sha256: item.sha256 };
      return false;
    });
    if (result !== undefined) return result;
    const message = 'the snapshot is corrupt: its checksum does not match';
    throw new CodedError<ContractErrorCode>('Unavailable', message, { hint: 'try again' });
  });
}

import type { ContractClient } from '#api/client.ts';
import { type DeletionMark, deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import type { StoredValue } from '#contract/values/decoded.ts';
import { decoderOf } from '../values/decoder-client.svelte.ts';

/** Returns whether a version is marked for deletion. The main process decrypts it if its key is loaded. */
export async function readDeletionMark(
  client: ContractClient,
  clusterId: string,
  version: StoredValue,
): Promise<DeletionMark> {
  const mark = deletionMarkOf(version.value);
  if (mark !== 'unknown') return mark;
  const decoder = decoderOf(client, clusterId);
  // This read is reactive, so a caller checks again once keys are loaded.
  void decoder.settings;
  const decoded = await decoder.decode(version).catch(() => null);
  if (decoded?.format !== 'kubernetes') return 'unknown';
  return decoded.isTerminating ? 'marked' : 'unmarked';
}

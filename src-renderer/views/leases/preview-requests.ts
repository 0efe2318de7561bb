import type { ContractClient } from '#api/client.ts';
import { RowRequests } from '#components/values/row-requests.ts';
import type { KeyPreview } from '#contract/keys/search.ts';

/** Each key costs the cluster a read of its entire value. */
const KEYS_PER_CALL = 20;

/** Revision 0 is the current one. */
interface KeyAt {
  key: Uint8Array;
  revision: number;
}

export type PreviewRequests = RowRequests<KeyAt, KeyPreview | null>;

/** Returns the queue that combines the requests for the values of visible keys. An unreadable value gives null. */
export function createPreviewRequests(
  client: ContractClient,
  clusterId: string,
  onread: (key: Uint8Array, text: string) => void,
): PreviewRequests {
  const send = async (items: KeyAt[]): Promise<(KeyPreview | null)[]> => {
    const found = new Map<KeyAt, KeyPreview | null>();
    const reads = [...new Set(items.map(({ revision }) => revision))].map(async (revision) => {
      const group = items.filter((item) => item.revision === revision);
      const keys = group.map(({ key }) => new Uint8Array(key));
      const { previews } = await client.call('keys.previews', { clusterId, keys, revision });
      for (const [index, item] of group.entries()) found.set(item, previews[index] ?? null);
    });
    // One revision may have been compacted, while the others can be read.
    await Promise.allSettled(reads);
    for (const [{ key, revision }, one] of found)
      if (revision === 0) onread(key, one?.preview.text ?? '');
    return items.map((item) => found.get(item) ?? null);
  };
  return new RowRequests(send, () => null, KEYS_PER_CALL);
}

/** Implements `raftdeck keys list --deleted`. */
import { readDeletedLeases, toLeaseFields } from '#common/leases/deleted-leases.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { lookUpLeases } from './deleted-leases.ts';
import { formatBytes } from './escaping.ts';
import { announceCopy } from './expensive-replay.ts';
import type { ListFlags } from './list-lines.ts';

export const OLDER_MISSING = 'The search reached its limit, so older deletions may be missing.\n';

export async function listDeleted(
  target: Target,
  prefix: Uint8Array,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const { client, clusterId } = target;
  const { keys, isComplete } = await announceCopy(output, (ifExpensive) =>
    client.call('keys.deleted', { clusterId, prefix, ifExpensive }),
  );
  const listed = keys.slice(0, flags.limit);
  const deletions = listed.map(({ key, deletedRevision }) => ({ key, revision: deletedRevision }));
  const leases = flags.json ? await readDeletedLeases(deletions, lookUpLeases(target)) : [];
  const lines = listed.map(({ key, deletedRevision }, index) => {
    if (flags.json !== true) return `${formatBytes(key, flags)}\n`;
    return jsonLine({ ...asText('key', key), deletedRevision, ...toLeaseFields(leases[index]) });
  });
  await output.write(lines.join(''));
  if (!isComplete) output.err(OLDER_MISSING);
  return EXIT_OK;
}

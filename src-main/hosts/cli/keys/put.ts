/** Implements `raftdeck keys put`. */

import { MAX_PUT_BYTES } from '#contract/keys/size.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { CallError } from '../../control/client.ts';
import { EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import { readAtMost } from '../read-input.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { type EscapeOptions, parseArgument } from './escaping.ts';

export interface PutFlags extends ClusterFlags, EscapeOptions {
  json?: true;
  /** null detaches the key from its lease. If absent, the key keeps its lease. */
  lease?: string | null;
  /** Grants a lease of this many seconds for the key. */
  ttl?: number;
  /** 0 means that the key must not exist. */
  ifRev?: number;
}

/** Without a value argument, writes standard input byte for byte. */
export async function putKey(
  word: string,
  value: string | undefined,
  flags: PutFlags,
  output: Output,
): Promise<number> {
  const key = parseArgument(word, flags);
  const bytes =
    value === undefined
      ? await readAtMost(process.stdin, MAX_PUT_BYTES, 'standard input')
      : parseArgument(value, flags);
  const { ttl } = flags;
  return withCluster(flags, output, async (target) => {
    const { client, clusterId } = target;
    const isInputEmpty = value === undefined && bytes.length === 0;
    const emptyAt = isInputEmpty ? await requireNoValue(target, key) : undefined;
    const ifRev = flags.ifRev ?? emptyAt;
    const granted =
      ttl === undefined ? null : await client.call('leases.grant', { clusterId, ttl });
    const lease = granted?.id ?? flags.lease;
    const input = {
      clusterId,
      key,
      value: bytes,
      ...(lease === undefined ? {} : { lease }),
      ...(ifRev === undefined ? {} : { expectModRevision: ifRev }),
    };
    const { revision } = await client.call('keys.put', input).catch(async (error: unknown) => {
      // After any other outcome the key may have been written, and revoking the lease would delete it.
      if (granted !== null && error instanceof CallError && error.outcome === 'notApplied') {
        await client.call('leases.revoke', { clusterId, ids: [granted.id] }).catch(() => {});
      }
      throw error;
    });
    const leased = granted === null ? {} : { lease: granted.id, ttl: granted.ttl };
    const expiry =
      granted === null ? '' : `; lease ${formatLeaseId(granted.id)} expires in ${granted.ttl} s`;
    const text = `Written at revision ${revision}${expiry}\n`;
    output.out(flags.json === true ? jsonLine({ revision, ...leased }) : text);
    return EXIT_OK;
  });
}

/**
 * Returns the mod revision of an empty key, or 0 for a missing one. Throws UsageError if the key has a value, which a
 * failed command in a pipe must not erase.
 */
async function requireNoValue({ client, clusterId }: Target, key: Uint8Array): Promise<number> {
  const found = await client.call('keys.get', { clusterId, key });
  if (found === null || found.value.length === 0) return found?.modRevision ?? 0;
  throw new UsageError(
    'standard input is empty, so nothing was written',
    "to erase the existing value, pass an empty argument: raftdeck keys put KEY ''",
  );
}

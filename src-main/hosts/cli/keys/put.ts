/** Implements `raftdeck keys put`. */
import { buffer } from 'node:stream/consumers';
import { EXIT_OK, type Output, UsageError } from '../output.ts';
import { type ClusterFlags, withCluster } from './cluster.ts';
import { jsonLine } from './read.ts';
import { parseArgument, type Spelling } from './spelling.ts';

export interface PutFlags extends ClusterFlags, Spelling {
  json?: true;
  /** null detaches the key from its lease. If absent, the key keeps its lease. */
  lease?: string | null;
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
  const bytes = value === undefined ? await readStandardInput() : parseArgument(value, flags);
  const { lease, ifRev } = flags;
  return withCluster(flags, output, async ({ client, clusterId }) => {
    const { revision } = await client.call('keys.put', {
      ...{ clusterId, key, value: bytes },
      ...(lease === undefined ? {} : { lease }),
      ...(ifRev === undefined ? {} : { expectModRevision: ifRev }),
    });
    output.out(flags.json === true ? jsonLine({ revision }) : `Written at revision ${revision}\n`);
    return EXIT_OK;
  });
}

/** Rejects empty input, as etcdctl does: a failed command in a pipe must not erase the value. */
async function readStandardInput(): Promise<Buffer> {
  const bytes = await buffer(process.stdin);
  if (bytes.length > 0) return bytes;
  throw new UsageError(
    'standard input is empty, so nothing was written',
    "to write an empty value, pass it as an argument: raftdeck keys put KEY ''",
  );
}

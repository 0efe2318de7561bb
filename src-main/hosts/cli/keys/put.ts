/** `raftdeck keys put`. */
import { buffer } from 'node:stream/consumers';
import { EXIT_OK, type Output, UsageError } from '../output.ts';
import { type ClusterFlags, withCluster } from './cluster.ts';
import { jsonLine } from './read.ts';
import { readWord, type Spelling } from './spelling.ts';

export interface PutFlags extends ClusterFlags, Spelling {
  json?: true;
  /** null: none. Absent: the key keeps the one it has. */
  lease?: string | null;
  /** 0: it must not exist. */
  ifRev?: number;
}

/** Without a value it is read from standard input, as it is. */
export async function putKey(
  word: string,
  value: string | undefined,
  flags: PutFlags,
  output: Output,
): Promise<number> {
  const key = readWord(word, flags);
  const bytes = value === undefined ? await readStandardInput() : readWord(value, flags);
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

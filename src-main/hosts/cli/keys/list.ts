/** Implements `raftdeck keys list`. */

import type { EtcdConnection } from '#remote/connection.ts';
import type { KeyScan } from '#services/keys/key-scan.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { bufferPages, readCluster } from '../target/read-cluster.ts';
import { formatLines } from './escaping.ts';
import { endListing, formatRows, type ListFlags } from './list-lines.ts';
import { oneRange } from './scope.ts';

/** Prints keys page by page, and stops if the reader closes the pipe. */
export function listKeys(
  prefix: string | undefined,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const range = oneRange(prefix, flags);
  const { rev: revision, limit } = flags;
  const scan: KeyScan = {
    ...range,
    detail: flags.json === true ? 'leases' : 'names',
    revision,
    limit,
  };
  const isPlain = flags.deleted !== true && flags.oneLevel !== true;
  return readCluster({ ...flags, isScan: true }, output, {
    direct: isPlain ? (etcd, signal) => listDirectly(etcd, scan, flags, output, signal) : null,
    async throughApp(target) {
      if (isPlain) return listThroughApp(target, scan, flags, output);
      const list = flags.deleted
        ? (await import('./list-deleted.ts')).listDeleted
        : (await import('./list-level.ts')).listLevel;
      return list(target, range.prefix, flags, output);
    },
  });
}

async function listDirectly(
  etcd: EtcdConnection,
  scan: KeyScan,
  flags: ListFlags,
  output: Output,
  signal: AbortSignal,
): Promise<number> {
  const { scanKeys, toScannedRows } = await import('#services/keys/key-scan.ts');
  for await (const kvs of bufferPages(scanKeys(etcd, scan, signal))) {
    const text = flags.json ? formatRows(toScannedRows(kvs, scan), flags) : formatLines(kvs, flags);
    if (!(await output.write(text))) break;
  }
  return EXIT_OK;
}

async function listThroughApp(
  { client, clusterId }: Target,
  scan: KeyScan,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  let code = EXIT_OK;
  await client.follow('keys.scan', { clusterId, ...scan }, async ({ rows, isPartial }) => {
    if (isPartial) code = EXIT_FAILURE;
    return !(await output.write(formatRows(rows, flags)));
  });
  return endListing(code, flags, output);
}

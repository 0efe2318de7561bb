/** Implements `raftdeck keys get PREFIX --prefix`. */
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output/output.ts';
import { withCluster } from '../target/cluster.ts';
import { formatBytes, parseArgument, valueLine } from './escaping.ts';
import { exportKeys } from './export.ts';
import type { GetFlags } from './read.ts';

/** Prints each key and then its value, as etcdctl does. With --json or --decode, the output is that of an export. */
export function getPrefix(prefix: string, flags: GetFlags, output: Output): Promise<number> {
  if (flags.json === true || flags.decode !== undefined) {
    const selection = prefix === '' ? [] : [prefix];
    return exportKeys([], { ...flags, prefix: selection }, output);
  }
  const range = { prefix: parseArgument(prefix, flags), revision: flags.rev ?? 0 };
  return withCluster({ ...flags, isScan: true }, output, async (target) => {
    const input = { clusterId: target.clusterId, ...range, detail: 'values' } as const;
    let code = EXIT_OK;
    await target.client.follow('keys.scan', input, async ({ rows, isPartial }) => {
      if (isPartial) code = EXIT_FAILURE;
      const lines = rows.flatMap(({ key, value }) => [
        Buffer.from(`${formatBytes(key, flags)}\n`),
        valueLine(value, flags),
      ]);
      return !(await output.write(Buffer.concat(lines)));
    });
    return code;
  });
}

/** Implements `raftdeck keys get PREFIX --prefix`. */
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output/output.ts';
import { readPages } from './decode.ts';
import { formatBytes, parseArgument, valueLine } from './escaping.ts';
import { exportKeys } from './export.ts';
import type { GetFlags } from './read.ts';
import { withCluster } from './target/cluster.ts';

/** Prints each key and then its value, as etcdctl does. With --json or --decode, the output is that of an export. */
export function getPrefix(prefix: string, flags: GetFlags, output: Output): Promise<number> {
  if (flags.json === true || flags.decode !== undefined) {
    const selection = prefix === '' ? [] : [prefix];
    return exportKeys([], { ...flags, prefix: selection }, output);
  }
  const scope = { kind: 'prefix', prefix: parseArgument(prefix, flags) } as const;
  return withCluster({ ...flags, isLong: true, isScan: true }, output, async (target) => {
    const { isPartial } = await readPages(target, { scope, revision: flags.rev ?? 0 }, (rows) => {
      const lines = rows.flatMap(({ key, value }) => [
        Buffer.from(`${formatBytes(key, flags)}\n`),
        valueLine(value, flags),
      ]);
      return output.write(Buffer.concat(lines));
    });
    return isPartial ? EXIT_FAILURE : EXIT_OK;
  });
}

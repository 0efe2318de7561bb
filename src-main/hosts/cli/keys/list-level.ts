/** Implements `raftdeck keys list --one-level`. */
import { MAX_COUNTED_FOLDERS, MAX_LEVEL_ENTRIES } from '#contract/keys/level.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { formatBytes, parseArgument } from './escaping.ts';
import { endListing, formatRows, type ListFlags } from './list-lines.ts';

/** Prints the keys and folders directly below a prefix. Only JSON includes the number of keys in a folder. */
export async function listLevel(
  { client, clusterId }: Target,
  prefix: Uint8Array,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const separator = parseArgument(flags.separator ?? '/', flags);
  const isCounted = flags.json === true && flags.counts;
  const pageSize = isCounted ? MAX_COUNTED_FOLDERS : MAX_LEVEL_ENTRIES;
  let left = flags.limit ?? Number.POSITIVE_INFINITY;
  let revision = flags.rev ?? 0;
  let code = EXIT_OK;
  let from: Uint8Array | null | undefined;
  while (from !== null && left > 0) {
    const page = await client.call('keys.level', {
      clusterId,
      prefix,
      separator,
      revision,
      limit: Math.min(left, pageSize),
      ...(from === undefined ? {} : { from }),
    });
    ({ revision, next: from } = page);
    if (page.isPartial) code = EXIT_FAILURE;
    left -= page.entries.length;
    const prefixes = page.entries.flatMap((entry) => (entry.kind === 'key' ? [] : [entry.prefix]));
    const { counts } =
      isCounted && prefixes.length > 0
        ? await client.call('keys.countFolders', { clusterId, prefixes, revision })
        : { counts: [] };
    const lines = page.entries.map((entry) => {
      if (entry.kind === 'key') return formatRows([entry.row], flags);
      if (flags.json !== true) return `${formatBytes(entry.prefix, flags)}\n`;
      const { children } = entry;
      return jsonLine({ ...asText('prefix', entry.prefix), keys: counts.shift(), children });
    });
    if (!(await output.write(lines.join('')))) break;
  }
  return endListing(code, flags, output);
}

/** Prints what a copy from ZooKeeper or Consul cannot carry over. */
import { PRODUCT_NAMES, type StoreProduct } from '#contract/clusters/store-address.ts';
import { OBSTACLE_KINDS, type ObstacleKind, type Obstacles } from '#contract/compare/obstacles.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { asText } from '#services/keys/files/as-text.ts';
import type { Output } from '../../output/output.ts';
import type { Target } from '../../target/cluster.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import { StatusLine } from './status-line.ts';

const MAX_SHOWN = 5;
const LEFT_OUT = 'not copied, unless you add --include-leased; the copies would never expire';

const TEXTS: Readonly<Record<ObstacleKind, [title: string, outcome: string]>> = {
  unreadable: ['Unreadable subtrees', 'not copied; use a login or token that may read them'],
  oversized: [
    'Oversized values',
    "skipped, unless etcd's --max-request-bytes is above its default of 1.5 MiB",
  ],
  ephemeral: ['Ephemeral nodes', LEFT_OUT],
  session: ['Keys held by a session', LEFT_OUT],
  sequential: [
    'Sequential nodes',
    'their names are kept, but etcd has no counter, so clients must name new keys differently',
  ],
  acl: ['Nodes with an ACL', 'copied without it; protect them with etcd roles'],
  flags: ['Keys with flags', 'copied without them'],
};

export async function reportObstacles(
  { client, clusterId }: Target,
  product: StoreProduct,
  scope: BulkScope,
  flags: EscapeOptions & { includeLeased?: true },
  output: Output,
): Promise<Obstacles['found']> {
  const status = new StatusLine(output);
  let found: Obstacles['found'] = {};
  await client.follow('compare.obstacles', { clusterId, scope }, (item) => {
    ({ found } = item);
    status.show('Checking', item.scanned, item.total);
    return false;
  });
  status.clear();
  for (const kind of OBSTACLE_KINDS) {
    const { count = 0, sample = [] } = found[kind] ?? {};
    if (count === 0) continue;
    const [title, usual] = TEXTS[kind];
    const outcome =
      usual === LEFT_OUT && flags.includeLeased ? 'copied as keys that never expire' : usual;
    const keys = sample.slice(0, MAX_SHOWN).map((key) => `  ${formatBytes(key, flags)}\n`);
    output.err(
      `${title} (${count}): ${outcome}.\n${keys.join('')}${count > keys.length ? '  …\n' : ''}`,
    );
  }
  if (product === 'consul') output.err('Consul hides the keys that the token may not read.\n');
  else output.err('TTL nodes and containers cannot be recognized, so their copies never expire.\n');
  output.err(
    `${PRODUCT_NAMES[product]} offers no consistent read of a large tree. Stop its writers and run the copy again with --overwrite, which writes only the differences.\n`,
  );
  return found;
}

export function obstaclesJson(found: Obstacles['found']): object {
  const entries = Object.entries(found).map(([kind, { count, sample }]) => [
    kind,
    { count, sample: sample.map((key) => asText('key', key)) },
  ]);
  return Object.fromEntries(entries);
}

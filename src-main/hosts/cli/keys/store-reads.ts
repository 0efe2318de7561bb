/** Makes a command's reads of ZooKeeper and Consul agree with those of their own clients. */
import { prefixEnd } from '#base/bytes.ts';
import type { CallName } from '#contract/calls.ts';
import type { StoreProduct } from '#contract/clusters/store-address.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { StreamName } from '#contract/streams.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import type { Output } from '../output/output.ts';
import { formatBytes } from './escaping.ts';

const SLASH = 0x2f;

interface Target {
  client: ContractClient;
  clusterId: string;
  product?: StoreProduct | undefined;
}

/** A key, or a prefix. */
interface Name {
  bytes: Uint8Array;
  isPrefix: boolean;
}

interface Range {
  prefix: Uint8Array;
  rangeEnd?: Uint8Array | undefined;
}

/** Call it before the command's first read. */
export async function prepareStore(target: Target): Promise<void> {
  const { client, clusterId, product } = target;
  // After this call, a running app does not reuse a listing that it made for browsing.
  await client.call('compare.locate', { clusterId, prefix: new Uint8Array() });
  if (product !== 'consul') return;
  const checked = new Set<string>();
  client.beforeRequest = async (name, input) => {
    for (const one of namesIn(name, input)) {
      if (one.bytes[0] !== SLASH || checked.has(one.bytes.join())) continue;
      checked.add(one.bytes.join());
      await rejectLeadingSlash(target, one);
    }
  };
}

/** Notes that a ZooKeeper folder such as /app/ excludes the data of the node /app. */
export async function noteParentData(
  { client, clusterId }: Target,
  scope: BulkScope,
  output: Output,
): Promise<void> {
  const names = namesOfScope(scope);
  for (const { bytes, isPrefix } of names) {
    if (!isPrefix || bytes.length < 2 || bytes.at(-1) !== SLASH) continue;
    const key = bytes.slice(0, -1);
    if (names.some((other) => other.bytes.join() === key.join())) continue;
    // An unreadable node is among the obstacles.
    const node = await client.call('keys.get', { clusterId, key }).catch(() => null);
    if (!node?.value.length) continue;
    const [name, prefix] = [formatBytes(key, {}), formatBytes(bytes, {})];
    output.err(`The node ${name} has data, which is outside ${prefix}. Name it to copy it too.\n`);
  }
}

function namesIn(name: CallName | StreamName, input: unknown): Name[] {
  switch (name) {
    case 'keys.get':
      return [{ bytes: (input as { key: Uint8Array }).key, isPrefix: false }];
    case 'keys.scan':
    case 'keys.level':
    case 'keys.search':
      return prefixesOf([input as Range]);
    case 'keys.export':
    case 'compare.obstacles':
    case 'compare.rows':
      return namesOfScope((input as { scope: BulkScope }).scope);
    default:
      return [];
  }
}

function namesOfScope(scope: BulkScope): Name[] {
  if (scope.kind === 'prefix') return prefixesOf([scope]);
  const keys = scope.keys.map((bytes) => ({ bytes, isPrefix: false }));
  return scope.kind === 'keys' ? keys : [...prefixesOf(scope.ranges), ...keys];
}

function prefixesOf(ranges: readonly Range[]): Name[] {
  return ranges.flatMap(({ prefix, rangeEnd }) =>
    rangeEnd === undefined ? { bytes: prefix, isPrefix: true } : [],
  );
}

/**
 * Throws NotFound if a name matches only without its leading slash, which `consul kv` removes. Raftdeck keeps it, because
 * a transaction can create a key that has one.
 */
async function rejectLeadingSlash(target: Target, { bytes, isPrefix }: Name): Promise<void> {
  const { client, clusterId } = target;
  const exists = async (name: Uint8Array): Promise<boolean> => {
    const key = name.length === 0 ? Uint8Array.of(0) : name;
    const rangeEnd = isPrefix ? prefixEnd(name) : undefined;
    return (await client.call('keys.count', { clusterId, key, rangeEnd })).count > 0;
  };
  const rest = bytes.subarray(1);
  if ((await exists(bytes)) || !(await exists(rest))) return;
  const missing = `${isPrefix ? 'no key starts with' : 'there is no key'} ${formatBytes(bytes, {})}`;
  throw failure(
    'NotFound',
    `${missing}, because Consul's keys have no leading slash`,
    rest.length === 0 ? 'omit the prefix, or use --all' : `use ${formatBytes(rest, {})}`,
  );
}

/** Implements the read-only commands `raftdeck keys list` and `get`. */
import { CodedError } from '../../../base/errors.ts';
import type { ContractErrorCode } from '../../../contract/errors.ts';
import { MAX_PAGE_ROWS } from '../../../contract/keys/keys.ts';
import { MAX_COUNTED_FOLDERS, MAX_LEVEL_ENTRIES } from '../../../contract/keys/level.ts';
import type { KeyDetail, KeyRow } from '../../../contract/keys/rows.ts';
import { asText } from '../../../services/keys/files/entry.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output.ts';
import { type ClusterFlags, type Target, withCluster } from './cluster.ts';
import type { DecodeFlags } from './decode-options.ts';
import { oneRange, type RangeFlags } from './scope.ts';
import { formatBytes, parseArgument, type Spelling, valueLine } from './spelling.ts';

export interface ReadFlags extends ClusterFlags, Spelling {
  json?: true;
  /** 0 or absent means the current revision. */
  rev?: number;
}

export interface ListFlags extends ReadFlags, RangeFlags {
  limit?: number;
  deleted?: true;
  oneLevel?: true;
  separator?: string;
}

/** Prints keys page by page, and stops if the reader closes the pipe. */
export function listKeys(
  prefix: string | undefined,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const range = oneRange(prefix, flags);
  return withCluster({ ...flags, isLong: true, isScan: true }, output, async (target) => {
    if (flags.deleted === true) return listDeleted(target, range.prefix, flags, output);
    if (flags.oneLevel === true) return listLevel(target, range.prefix, flags, output);
    let left = flags.limit ?? Number.POSITIVE_INFINITY;
    let revision = flags.rev ?? 0;
    let code = EXIT_OK;
    let after: Uint8Array | null | undefined;
    while (after !== null && left > 0) {
      const page = await target.client.call('keys.list', {
        ...{ clusterId: target.clusterId, ...range, revision },
        limit: Math.min(left, MAX_PAGE_ROWS),
        mayCountLater: true,
        mayOmitLeases: flags.json !== true,
        ...(after === undefined ? {} : { after }),
      });
      if (!(await output.write(page.rows.map((row) => rowLine(row, flags)).join('')))) break;
      left -= page.rows.length;
      revision = page.revision;
      after = page.next;
      if (page.isPartial) code = EXIT_FAILURE;
    }
    return endListing(code, flags, output);
  });
}

/** Prints the keys and folders directly below a prefix. Only JSON includes the number of keys in a folder. */
async function listLevel(
  { client, clusterId }: Target,
  prefix: Uint8Array,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const separator = parseArgument(flags.separator ?? '/', flags);
  const pageSize = flags.json === true ? MAX_COUNTED_FOLDERS : MAX_LEVEL_ENTRIES;
  let left = flags.limit ?? Number.POSITIVE_INFINITY;
  let revision = flags.rev ?? 0;
  let code = EXIT_OK;
  let from: Uint8Array | null | undefined;
  while (from !== null && left > 0) {
    const page = await client.call('keys.level', {
      ...{ clusterId, prefix, separator, revision, limit: Math.min(left, pageSize) },
      ...(from === undefined ? {} : { from }),
    });
    ({ revision, next: from } = page);
    if (page.isPartial) code = EXIT_FAILURE;
    left -= page.entries.length;
    const prefixes = page.entries.flatMap((entry) => (entry.kind === 'key' ? [] : [entry.prefix]));
    const { counts } =
      flags.json === true && prefixes.length > 0
        ? await client.call('keys.countFolders', { clusterId, prefixes, revision })
        : { counts: [] };
    const lines = page.entries.map((entry) => {
      if (entry.kind === 'key') return rowLine(entry.row, flags);
      if (flags.json !== true) return `${formatBytes(entry.prefix, flags)}\n`;
      return jsonLine({ ...asText('prefix', entry.prefix), keys: counts.shift() });
    });
    if (!(await output.write(lines.join('')))) break;
  }
  return endListing(code, flags, output);
}

async function endListing(code: number, { json }: ListFlags, output: Output): Promise<number> {
  if (code !== EXIT_OK && json === true) await output.write(jsonLine({ isPartial: true }));
  return code;
}

export const OLDER_MISSING = 'The search reached its limit, so older deletions may be missing.\n';

async function listDeleted(
  { client, clusterId }: Target,
  prefix: Uint8Array,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const { keys, isComplete } = await client.call('keys.trash', { clusterId, prefix });
  const lines = keys.slice(0, flags.limit).map(({ key, deletedRevision }) => {
    if (flags.json === true) return jsonLine({ ...asText('key', key), deletedRevision });
    return `${formatBytes(key, flags)}\n`;
  });
  await output.write(lines.join(''));
  if (!isComplete) output.err(OLDER_MISSING);
  return EXIT_OK;
}

function rowLine(row: KeyRow, flags: ReadFlags): string {
  return flags.json === true ? jsonLine(rowJson(row)) : `${formatBytes(row.key, flags)}\n`;
}

/** Returns a key in the format of exported files. */
export function rowJson(
  row: Pick<KeyRow, 'key' | 'lease' | 'createRevision' | 'modRevision' | 'version'> &
    Pick<KeyDetail, 'metadata'>,
  value?: Uint8Array,
) {
  const { key, lease, createRevision, modRevision, version, metadata } = row;
  return {
    ...asText('key', key),
    ...(value === undefined ? {} : asText('value', value)),
    ...(lease === null ? {} : { lease }),
    // Keys of ZooKeeper and Consul have no revisions.
    ...(modRevision === 0 ? {} : { createRevision, modRevision, version }),
    ...(metadata === undefined ? {} : { metadata }),
  };
}

export interface GetFlags extends ReadFlags, DecodeFlags {
  raw?: true;
}

export function getKey(word: string, flags: GetFlags, output: Output): Promise<number> {
  const key = parseArgument(word, flags);
  return withCluster(flags, output, async (target) => {
    const { client, clusterId } = target;
    const detail = await client.call('keys.get', { clusterId, key, revision: flags.rev ?? 0 });
    if (detail === null) throw noSuchKey([key], flags);
    if (flags.decode !== undefined && (await printDecoded(target, detail, flags, output))) {
      return EXIT_OK;
    }
    const { value } = detail;
    if (flags.json === true) await output.write(jsonLine(rowJson(detail, value)));
    else if (flags.raw === true) await output.write(value);
    else await output.write(valueLine(value, flags));
    return EXIT_OK;
  });
}

/** Returns false if the value needs no decoding. */
async function printDecoded(
  target: Target,
  detail: KeyDetail,
  flags: GetFlags,
  output: Output,
): Promise<boolean> {
  const { decodedJson, decoderFor, notesOf, requireText } = await import('./decode.ts');
  const [decoded = null] = await (await decoderFor(target, flags))([detail]);
  if (decoded === null) {
    output.err(
      'The value is not a Kubernetes object and has no protobuf type. Showing it as stored.\n',
    );
    return false;
  }
  const text = requireText(decoded, flags);
  await output.write(
    flags.json === true ? jsonLine({ ...rowJson(detail), ...decodedJson(decoded) }) : text,
  );
  output.err(notesOf([decoded]));
  return true;
}

export function noSuchKey(
  keys: readonly Uint8Array[],
  flags: Spelling & { rev?: number },
): CodedError<ContractErrorCode> {
  const when = flags.rev ? ` at revision ${flags.rev}` : '';
  const names = keys.map((key) => formatBytes(key, flags)).join(', ');
  return new CodedError('NotFound', `there is no key ${names}${when}`);
}

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

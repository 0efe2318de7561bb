/** Implements the read-only commands `raftdeck keys list`, `get` and `search`. */
import { CodedError } from '../../../base/errors.ts';
import type { ContractErrorCode } from '../../../contract/errors.ts';
import { MAX_PAGE_ROWS } from '../../../contract/keys/keys.ts';
import type { KeyRow } from '../../../contract/keys/rows.ts';
import type { SearchHit } from '../../../contract/keys/search.ts';
import { asText } from '../../../services/keys/files/entry.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output.ts';
import { type ClusterFlags, type Target, withCluster } from './cluster.ts';
import { oneRange, type RangeFlags } from './scope.ts';
import { formatBytes, parseArgument, type Spelling, showValue } from './spelling.ts';

export interface ReadFlags extends ClusterFlags, Spelling {
  json?: true;
  /** 0 or absent means the current revision. */
  rev?: number;
}

export interface ListFlags extends ReadFlags, RangeFlags {
  limit?: number;
  deleted?: true;
}

/** Prints keys page by page, and stops if the reader closes the pipe. */
export function listKeys(
  prefix: string | undefined,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const range = oneRange(prefix, flags);
  return withCluster({ ...flags, isLong: true }, output, async (target) => {
    if (flags.deleted === true) return listDeleted(target, range.prefix, flags, output);
    let left = flags.limit ?? Number.POSITIVE_INFINITY;
    let revision = flags.rev ?? 0;
    let after: Uint8Array | null | undefined;
    while (after !== null && left > 0) {
      const page = await target.client.call('keys.list', {
        ...{ clusterId: target.clusterId, ...range, revision },
        ...{ limit: Math.min(left, MAX_PAGE_ROWS), mayCountLater: true },
        ...(after === undefined ? {} : { after }),
      });
      if (!(await output.write(page.rows.map((row) => rowLine(row, flags)).join('')))) break;
      left -= page.rows.length;
      revision = page.revision;
      after = page.next;
    }
    return EXIT_OK;
  });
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
function rowJson({ key, lease, createRevision, modRevision, version }: KeyRow, value?: Uint8Array) {
  return {
    ...asText('key', key),
    ...(value === undefined ? {} : asText('value', value)),
    ...(lease === null ? {} : { lease }),
    ...{ createRevision, modRevision, version },
  };
}

export interface GetFlags extends ReadFlags {
  raw?: true;
}

export function getKey(word: string, flags: GetFlags, output: Output): Promise<number> {
  const key = parseArgument(word, flags);
  return withCluster(flags, output, async ({ client, clusterId }) => {
    const detail = await client.call('keys.get', { clusterId, key, revision: flags.rev ?? 0 });
    if (detail === null) throw noSuchKey([key], flags);
    const { value } = detail;
    if (flags.json === true) await output.write(jsonLine(rowJson(detail, value)));
    else if (flags.raw === true) await output.write(value);
    else if (flags.escapes === true) await output.write(`${formatBytes(value, flags)}\n`);
    else if (process.stdout.isTTY) await output.write(`${showValue(value)}\n`);
    else await output.write(Buffer.concat([value, Buffer.from('\n')]));
    return EXIT_OK;
  });
}

export function noSuchKey(
  keys: readonly Uint8Array[],
  flags: Spelling & { rev?: number },
): CodedError<ContractErrorCode> {
  const when = flags.rev ? ` at revision ${flags.rev}` : '';
  const names = keys.map((key) => formatBytes(key, flags)).join(', ');
  return new CodedError('NotFound', `there is no key ${names}${when}`);
}

export interface SearchFlags extends ReadFlags, RangeFlags {
  regex?: true;
  ignoreCase?: true;
  values?: true;
}

/** Exits with 1 if nothing is found, as grep does. */
export function searchKeys(
  text: string,
  prefix: string | undefined,
  flags: SearchFlags,
  output: Output,
): Promise<number> {
  const input = {
    ...oneRange(prefix, flags),
    ...{ text, mode: flags.regex === true ? ('regex' as const) : ('contains' as const) },
    ...{ foldCase: flags.ignoreCase === true, inValues: flags.values === true },
    ...(flags.rev ? { revision: flags.rev } : {}),
  };
  return withCluster({ ...flags, isLong: true }, output, async ({ client, clusterId }) => {
    let found = 0;
    await client.follow('keys.search', { clusterId, ...input }, async ({ hits, isCapped }) => {
      found += hits.length;
      if (isCapped) output.err(`Showing only the first ${found} matches.\n`);
      if (hits.length === 0) return false;
      return !(await output.write(hits.map((hit) => hitLine(hit, flags)).join('')));
    });
    return found === 0 ? EXIT_FAILURE : EXIT_OK;
  });
}

function hitLine({ row, inValue }: SearchHit, flags: SearchFlags): string {
  const around = inValue === null ? null : inValue.before + inValue.match + inValue.after;
  if (flags.json === true) return jsonLine({ ...rowJson(row), found: inValue?.match ?? null });
  const value = around === null ? '' : `: ${formatBytes(Buffer.from(around), flags)}`;
  return `${formatBytes(row.key, flags)}${value}\n`;
}

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

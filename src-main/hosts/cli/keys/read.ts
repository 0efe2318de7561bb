/** `raftdeck keys list`, `get`, `search` and `history`: what changes nothing. */
import { CodedError } from '../../../base/errors.ts';
import type { ContractErrorCode } from '../../../contract/errors.ts';
import { MAX_PAGE_ROWS } from '../../../contract/keys/keys.ts';
import type { KeyRow } from '../../../contract/keys/rows.ts';
import type { SearchHit } from '../../../contract/keys/search.ts';
import { asText } from '../../../services/keys/files/entry.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from '../output.ts';
import { type ClusterFlags, type Place, withCluster } from './cluster.ts';
import { oneRange, type RangeFlags } from './scope.ts';
import { readWord, type Spelling, showValue, showWord } from './spelling.ts';

export interface ReadFlags extends ClusterFlags, Spelling {
  json?: true;
  /** 0 or absent: now. */
  rev?: number;
}

export interface ListFlags extends ReadFlags, RangeFlags {
  limit?: number;
  deleted?: true;
}

/** Key after key; whoever has read enough may go. */
export function listKeys(
  prefix: string | undefined,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const range = oneRange(prefix, flags);
  return withCluster({ ...flags, isLong: true }, output, async (place) => {
    if (flags.deleted === true) return listDeleted(place, range.prefix, flags, output);
    let left = flags.limit ?? Number.POSITIVE_INFINITY;
    let revision = flags.rev ?? 0;
    let after: Uint8Array | null | undefined;
    while (after !== null && left > 0) {
      const page = await place.client.call('keys.list', {
        ...{ clusterId: place.clusterId, ...range, revision },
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

export const OLDER_MISSING = 'The search ended early: older deletions may be missing.\n';

async function listDeleted(
  { client, clusterId }: Place,
  prefix: Uint8Array,
  flags: ListFlags,
  output: Output,
): Promise<number> {
  const { keys, isComplete } = await client.call('keys.trash', { clusterId, prefix });
  const lines = keys.slice(0, flags.limit).map(({ key, deletedRevision }) => {
    if (flags.json === true) return jsonLine({ ...asText('key', key), deletedRevision });
    return `${showWord(key, flags)}\n`;
  });
  await output.write(lines.join(''));
  if (!isComplete) output.err(OLDER_MISSING);
  return EXIT_OK;
}

function rowLine(row: KeyRow, flags: ReadFlags): string {
  return flags.json === true ? jsonLine(rowJson(row)) : `${showWord(row.key, flags)}\n`;
}

/** As in a file that was exported. */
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
  const key = readWord(word, flags);
  return withCluster(flags, output, async ({ client, clusterId }) => {
    const detail = await client.call('keys.get', { clusterId, key, revision: flags.rev ?? 0 });
    if (detail === null) throw noSuchKey([key], flags);
    const { value } = detail;
    if (flags.json === true) await output.write(jsonLine(rowJson(detail, value)));
    else if (flags.raw === true) await output.write(value);
    else if (flags.escapes === true) await output.write(`${showWord(value, flags)}\n`);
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
  const names = keys.map((key) => showWord(key, flags)).join(', ');
  return new CodedError('NotFound', `there is no key ${names}${when}`);
}

export interface SearchFlags extends ReadFlags, RangeFlags {
  regex?: true;
  ignoreCase?: true;
  values?: true;
}

/** As grep does, it ends with 1 where nothing is found. */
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
      if (isCapped) output.err(`There are more: these are the first ${found}.\n`);
      if (hits.length === 0) return false;
      return !(await output.write(hits.map((hit) => hitLine(hit, flags)).join('')));
    });
    return found === 0 ? EXIT_FAILURE : EXIT_OK;
  });
}

function hitLine({ row, inValue }: SearchHit, flags: SearchFlags): string {
  const around = inValue === null ? null : inValue.before + inValue.match + inValue.after;
  if (flags.json === true) return jsonLine({ ...rowJson(row), found: inValue?.match ?? null });
  const value = around === null ? '' : `: ${showWord(Buffer.from(around), flags)}`;
  return `${showWord(row.key, flags)}${value}\n`;
}

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

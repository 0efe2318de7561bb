/** Implements `raftdeck keys get`, and the output that the other reading commands share. */
import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_OK, type Output } from '../output/output.ts';
import type { DecodeFlags } from './decode-options.ts';
import { type EscapeOptions, formatBytes, parseArgument, valueLine } from './escaping.ts';
import type { ClusterFlags, Target } from './target/cluster.ts';

export interface ReadFlags extends ClusterFlags, EscapeOptions {
  json?: true;
  /** 0 or absent means the current revision. */
  rev?: number;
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

export async function getKey(word: string, flags: GetFlags, output: Output): Promise<number> {
  const key = parseArgument(word, flags);
  const revision = flags.rev ?? 0;
  const print = async (detail: KeyDetail): Promise<number> => {
    const { value } = detail;
    if (flags.json === true) await output.write(jsonLine(rowJson(detail, value)));
    else if (flags.raw === true) await output.write(value);
    else await output.write(valueLine(value, flags));
    return EXIT_OK;
  };
  const { getDirectly } = await import('./direct-get.ts');
  const direct = flags.decode === undefined ? await getDirectly(key, revision, flags) : null;
  if (direct !== null && 'detail' in direct) {
    if (direct.detail === null) throw noSuchKey([key], flags);
    return print(direct.detail);
  }
  const { withCluster } = await import('./target/cluster.ts');
  return withCluster(flags, output, async (target) => {
    // The read is not repeated. `withCluster` finds the cause of the error, as it does for any other command.
    if (direct !== null) throw direct.error;
    const { client, clusterId } = target;
    const detail = await client.call('keys.get', { clusterId, key, revision });
    if (detail === null) throw noSuchKey([key], flags);
    if (flags.decode !== undefined && (await printDecoded(target, detail, flags, output))) {
      return EXIT_OK;
    }
    return print(detail);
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
  flags: EscapeOptions & { rev?: number },
): CodedError<ContractErrorCode> {
  const when = flags.rev ? ` at revision ${flags.rev}` : '';
  const names = keys.map((key) => formatBytes(key, flags)).join(', ');
  return new CodedError('NotFound', `there is no key ${names}${when}`);
}

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

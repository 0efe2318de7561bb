/** Implements `raftdeck keys get`, and the output that the other reading commands share. */
import type { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { failure } from '#remote/failure.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import type { ClusterFlags, Target } from '../target/cluster.ts';
import type { DirectRead } from '../target/direct.ts';
import type { DecodeFlags } from './decode-options.ts';
import { type EscapeOptions, formatBytes, parseArgument, valueLine } from './escaping.ts';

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
  const print = async (detail: KeyDetail | null): Promise<number> => {
    if (detail === null) return EXIT_FAILURE;
    const { value } = detail;
    if (flags.json === true) await output.write(jsonLine(rowJson(detail, value)));
    else if (flags.raw === true) await output.write(value);
    else await output.write(valueLine(value, flags));
    return EXIT_OK;
  };
  const direct: DirectRead<number> = async (etcd) => {
    const keys = await import('#services/keys/keys.ts');
    return print(await keys.getKey(etcd, { clusterId: '', key, revision }, {}));
  };
  const { readCluster } = await import('../target/read-cluster.ts');
  const code = await readCluster(flags, output, {
    direct: flags.decode === undefined ? direct : null,
    async throughApp(target) {
      const { client, clusterId } = target;
      const detail = await client.call('keys.get', { clusterId, key, revision });
      const mayDecode = detail !== null && flags.decode !== undefined;
      if (mayDecode && (await printDecoded(target, detail, flags, output))) return EXIT_OK;
      return print(detail);
    },
  });
  // A missing key needs no explanation, so it is reported without starting an app.
  if (code !== EXIT_OK) throw noSuchKey([key], flags);
  return code;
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
  return failure('NotFound', `there is no key ${names}${when}`);
}

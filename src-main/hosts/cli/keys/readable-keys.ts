/** Lists the readable keys for a user whose scan was denied. */
import { equalBytes, prefixEnd } from '../../../base/bytes.ts';
import { CodedError } from '../../../base/errors.ts';
import type { Permission } from '../../../contract/users/users.ts';
import type { ContractClient } from '../../control/client.ts';
import { formatBytes } from './spelling.ts';

const MAX_LISTED = 10;

/** A denial whose hint lists the user's read permissions. */
export class DeniedScan extends CodedError {}

/** Returns a DeniedScan if `error` is a denial and the user's roles can be read, and otherwise `error`. */
export async function withReadableKeys(
  error: unknown,
  { client, clusterId }: { client: ContractClient; clusterId: string },
): Promise<unknown> {
  if (!(error instanceof CodedError) || error.code !== 'PermissionDenied') return error;
  const user = await client.call('users.current', { clusterId }).catch(() => null);
  if (user === null || user.isRoot) return error;
  const readable = user.permissions.filter(({ right }) => right !== 'write');
  const places = [...new Set(readable.map(describe))];
  const more = places.length > MAX_LISTED ? ` and ${places.length - MAX_LISTED} more` : '';
  const name = formatBytes(Buffer.from(user.name), {});
  const hint =
    places.length === 0
      ? `${name} cannot read any keys; ask an administrator for a role with read permission`
      : `${name} can read only ${places.slice(0, MAX_LISTED).join(', ')}${more}; limit the command to these keys`;
  return new DeniedScan(error.code, error.message, { cause: error, hint });
}

function describe({ key, rangeEnd }: Permission): string {
  const start = formatBytes(key, {});
  if (rangeEnd.length === 0) return `the key ${start}`;
  if (equalBytes(rangeEnd, prefixEnd(key))) return `the prefix ${start}`;
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return `the keys from ${start}`;
  return `the keys from ${start} to before ${formatBytes(rangeEnd, {})}`;
}

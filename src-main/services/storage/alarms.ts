import { idToHex } from '../../base/bytes.ts';
import type { NodeView } from '../../contract/overview/overview.ts';
import type { StorageView } from '../../contract/storage/view.ts';

/**
 * Parses alarms from the errors in Status, such as "memberID:123 alarm:NOSPACE ". The Alarm RPC is avoided because it
 * goes through etcd's log, after which a member of 3.5.0 to 3.5.4 may fail to restart.
 */
export function alarmsIn(
  errors: readonly string[],
  nodes: readonly Pick<NodeView, 'name' | 'memberId'>[],
): StorageView['alarms'] {
  return errors.flatMap((error) => {
    const type = /alarm:\s*(NOSPACE|CORRUPT)\b/.exec(error)?.[1] as 'NOSPACE' | 'CORRUPT';
    if (type === undefined) return [];
    // The id may be missing, because etcd does not always know which member's data is corrupt.
    const memberId = idToHex(BigInt(/memberID:\s*(\d+)/.exec(error)?.[1] ?? 0));
    const name = nodes.find((node) => node.memberId === memberId)?.name ?? memberId;
    return [{ memberId, name, type }];
  });
}

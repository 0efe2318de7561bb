import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { ReplacedVersion } from './replaced-version.svelte.ts';

/** Deletes one key: the version that was shown or, on request, the newest. */
export class DeletePlan {
  readonly row: KeyRow;
  readonly call = new Call();
  /** The operation that undoes the deletion. */
  undoId: string | undefined;
  /** The version that was deleted, if it has been read. */
  replaced: KeyDetail | null = null;
  readonly version: ReplacedVersion;

  constructor(client: ContractClient, clusterId: string, row: KeyRow) {
    this.version = new ReplacedVersion(client, clusterId, row.key, row.modRevision);
    this.row = row;
  }

  /** Returns the revision of the deletion, or null if it failed. */
  async run(which: 'first' | 'newest' = 'first'): Promise<number | null> {
    const { version } = this;
    const { client, clusterId, key } = version;
    const remove = async (current: KeyDetail | null, isRetry = false) => {
      const expectModRevision = (current ?? this.row).modRevision;
      const input = { clusterId, keys: [key], expectModRevision, undoable: true };
      const { undoId, revision } = await client.call('keys.delete', input, { isRetry });
      this.undoId = undoId;
      this.replaced = current ?? version.first ?? null;
      return revision;
    };
    const result = await this.call.write({ action: 'keys.delete', clusterId, subject: key }, () =>
      which === 'newest' ? version.replaceNewest(remove) : remove(null),
    );
    if (!result.ok) void version.read();
    return result.ok ? result.value : null;
  }
}

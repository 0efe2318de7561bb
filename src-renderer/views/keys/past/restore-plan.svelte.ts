import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { equalBytes } from '#lib/bytes.ts';
import { ReplacedVersion } from '../replaced-version.svelte.ts';

/** Restores the past value of one key, with a diff against its current value. */
export class RestorePlan {
  readonly old: KeyDetail;
  readonly revision: number;
  readonly version: ReplacedVersion;
  readonly call = new Call();
  /** The operation that undoes the restore. */
  undoId: string | undefined;
  /** The version that the restore has replaced. */
  replaced: KeyDetail | null = null;

  constructor(client: ContractClient, clusterId: string, old: KeyDetail, revision: number) {
    this.version = new ReplacedVersion(client, clusterId, old.key);
    this.old = old;
    this.revision = revision;
  }

  get isSame(): boolean {
    const { newest } = this.version;
    return newest != null && equalBytes(newest.value, this.old.value);
  }

  get canRun(): boolean {
    return this.version.newest !== undefined && !this.isSame;
  }

  /** Writes the past value over the version that was shown first or over the newest, and returns whether it did. */
  async run(over: 'first' | 'newest' = 'first'): Promise<boolean> {
    if (!this.canRun) return false;
    const { version } = this;
    const { client, clusterId, key } = version;
    const put = async (current: KeyDetail | null) => {
      const expected = {
        expectModRevision: current?.modRevision ?? 0,
        expectValue: current?.value,
      };
      const input = { clusterId, key, value: this.old.value, ...expected, undoable: true };
      this.undoId = (await client.call('keys.put', input)).undoId;
      this.replaced = current;
    };
    const result = await this.call.write({ action: 'keys.restore', clusterId, subject: key }, () =>
      over === 'newest' ? version.replaceNewest(put) : put(version.first ?? null),
    );
    if (!result.ok) void version.read();
    return result.ok;
  }
}

import { Call } from '#api/call.svelte.ts';
import { ContractCallError, type ContractClient } from '#api/client.ts';
import { type WrittenLease, writtenLease } from '#common/leases/written-lease.ts';
import { decide } from '#common/plans/verdict.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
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
  rules = $state.raw<PlanRules>({});
  /** The lease of the past value if it still lives, and undefined until that is known. */
  #liveLease = $state<string | null>();

  constructor(client: ContractClient, clusterId: string, old: KeyDetail, revision: number) {
    this.version = new ReplacedVersion(client, clusterId, old.key);
    this.old = old;
    this.revision = revision;
    const { lease: id } = old;
    if (id === null) this.#liveLease = null;
    else {
      // A lease that cannot be read counts as ended. Reading the key reports the error.
      void client
        .call('leases.ttl', { clusterId, id, toAttach: true })
        .catch(() => null)
        .then((time) => (this.#liveLease = time && id));
    }
  }

  /** The lease that a restore over the newest version writes. Undefined until that is known. */
  get written(): WrittenLease<string | null> | undefined {
    const { newest } = this.version;
    return newest === undefined || this.#liveLease === undefined
      ? undefined
      : this.#leaseOver(newest);
  }

  #leaseOver(current: KeyDetail | null): WrittenLease<string | null> {
    const [liveLease, currentLease] = [this.#liveLease ?? null, current?.lease ?? null];
    const formerLease = this.old.lease;
    return writtenLease({ hadLease: formerLease !== null, liveLease, formerLease, currentLease });
  }

  #isWithheld({ needsConsent }: WrittenLease<string | null>): boolean {
    return decide({ write: 'add', needsConsent }, this.rules) === 'leased';
  }

  get isSame(): boolean {
    const { newest } = this.version;
    return newest != null && equalBytes(newest.value, this.old.value);
  }

  get canRun(): boolean {
    const { written } = this;
    return written !== undefined && !this.isSame && !this.#isWithheld(written);
  }

  /** Writes the past value over the version that was shown first or over the newest, and returns whether it did. */
  async run(over: 'first' | 'newest' = 'first'): Promise<boolean> {
    if (!this.canRun) return false;
    const { version } = this;
    const { client, clusterId, key } = version;
    const put = async (current: KeyDetail | null) => {
      const written = this.#leaseOver(current);
      const { lease } = written;
      // The key may have changed again since the click.
      if (this.#isWithheld(written))
        throw new ContractCallError('Conflict', 'the lease has changed');
      const expected = {
        lease: lease === (current?.lease ?? null) ? undefined : lease,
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

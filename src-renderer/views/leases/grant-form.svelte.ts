import { parseLeaseId } from '#contract/leases/lease-id.ts';
import { parseInteger } from '#lib/text/whole-number.ts';

/** The largest TTL that the contract accepts. */
export const MAX_TTL_SECONDS = 9_000_000_000;

export type TtlProblem = 'empty' | 'notWhole' | 'range';
export type IdProblem = 'notHex' | 'zero';

/** The form that grants a lease. */
export class GrantForm {
  ttl = $state('60');
  id = $state('');

  readonly ttlProblem = $derived.by((): TtlProblem | null => {
    if (this.ttl.trim() === '') return 'empty';
    const seconds = this.ttlSeconds;
    if (Number.isNaN(seconds)) return 'notWhole';
    return seconds < 1 || seconds > MAX_TTL_SECONDS ? 'range' : null;
  });

  readonly idProblem = $derived.by((): IdProblem | null => {
    if (this.id.trim() === '') return null;
    if (this.idHex === '') return 'notHex';
    return this.idHex === '0' ? 'zero' : null;
  });

  readonly isValid = $derived(this.ttlProblem === null && this.idProblem === null);

  get ttlSeconds(): number {
    return parseInteger(this.ttl);
  }

  /** The canonical ID. If it is empty, the cluster chooses one. */
  get idHex(): string {
    return parseLeaseId(this.id) ?? '';
  }
}

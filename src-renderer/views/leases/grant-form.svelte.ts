import { parseInteger } from '#lib/text/whole-number.ts';

/** The largest TTL that the contract accepts. */
export const MAX_TTL_SECONDS = 9_000_000_000;

export type TtlProblem = 'empty' | 'notWhole' | 'range';
export type IdProblem = 'notHex' | 'zero' | 'tooLarge';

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
    const text = this.idHex;
    if (text === '') return null;
    if (!/^[0-9a-f]{1,16}$/.test(text)) return 'notHex';
    if (/^0+$/.test(text)) return 'zero';
    // Lease IDs are signed 64-bit integers, and etcd's tools accept only positive ones.
    return text.padStart(16, '0') > '7fffffffffffffff' ? 'tooLarge' : null;
  });

  readonly isValid = $derived(this.ttlProblem === null && this.idProblem === null);

  get ttlSeconds(): number {
    return parseInteger(this.ttl);
  }

  /** The ID in lower case without 0x. If it is empty, the cluster chooses one. */
  get idHex(): string {
    return this.id.trim().toLowerCase().replace(/^0x/, '');
  }
}

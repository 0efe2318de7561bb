import type { ContractClient, StreamHandlers } from '#api/client.ts';
import type { KeyOrPrefix } from '#common/users/spans.ts';
import { ChangeRun } from '#components/operations/change-run.svelte.ts';
import type { BulkAction, BulkCheck, BulkScope } from '#contract/keys/bulk.ts';
import { parseLeaseId } from '#contract/leases/lease-id.ts';
import type { LeaseChoice } from '#contract/leases/leases.ts';
import { typedBytes } from '#lib/bytes.ts';
import type { SelectedMatches } from '../search/selected-matches.ts';
import { parseTtl } from '../typed-ttl.ts';

export type BulkKind = BulkAction['kind'];

/** The number of keys that the preview names. */
const SAMPLE_KEYS = 200;

/** The form and the progress of a bulk delete, copy, move or lease change. */
export class BulkModel extends ChangeRun<BulkCheck> {
  readonly scope: BulkScope;
  readonly kind: BulkKind;
  /** See SelectedMatches. */
  readonly hasMore: boolean;
  readonly #matchedAt: number | undefined;
  from = $state('');
  to = $state('');
  replace = $state(false);
  includesLeased = $state(false);
  lease = $state('');
  /** The TTL of a new lease, as typed. */
  ttl = $state('');
  readonly ttlSeconds = $derived(parseTtl(this.ttl, this.lease));

  constructor(
    client: ContractClient,
    clusterId: string,
    options: { scope: BulkScope; kind: BulkKind; from: string } & SelectedMatches,
  ) {
    super(client, clusterId);
    this.scope = options.scope;
    this.kind = options.kind;
    this.hasMore = options.hasMore ?? false;
    this.#matchedAt = options.matchedAt;
    this.from = options.from;
    this.to = options.from;
  }

  /** Whether the keys get a lease, which deletes them when it expires. */
  get isExpiry(): boolean {
    return this.kind === 'lease' && (this.lease.trim() !== '' || this.ttlSeconds !== undefined);
  }

  /** The keys and prefixes that are written. A copy only reads its source. */
  get places(): KeyOrPrefix[] {
    const { scope, kind } = this;
    const ranges = scope.kind === 'several' ? scope.ranges : scope.kind === 'prefix' ? [scope] : [];
    const source = [
      ...ranges.map(({ prefix, rangeEnd }) => {
        // The keys of a range share only what its two ends have in common.
        const differsAt = rangeEnd ? prefix.findIndex((byte, i) => byte !== rangeEnd[i]) : -1;
        return { key: differsAt === -1 ? prefix : prefix.subarray(0, differsAt), isPrefix: true };
      }),
      ...(scope.kind === 'prefix' ? [] : scope.keys).map((key) => ({ key, isPrefix: false })),
    ];
    if (kind === 'delete' || kind === 'lease') return source;
    const target = { key: typedBytes(this.to), isPrefix: true };
    return kind === 'copy' ? [target] : [...source, target];
  }

  /** The validation error of the form, or null. */
  readonly problem: 'sameName' | 'leaseNotHex' | 'ttlInvalid' | null = $derived.by(() => {
    if (this.kind === 'copy' || this.kind === 'move') {
      return this.from === this.to ? 'sameName' : null;
    }
    if (Number.isNaN(this.ttlSeconds)) return 'ttlInvalid';
    const isValid = this.lease.trim() === '' || parseLeaseId(this.lease) !== null;
    return this.kind === 'lease' && !isValid ? 'leaseNotHex' : null;
  });

  get action(): BulkAction {
    const { kind } = this;
    if (kind === 'delete') return { kind };
    if (kind === 'lease') {
      if (this.ttlSeconds !== undefined) return { kind, lease: null, ttl: this.ttlSeconds };
      // Invalid text is passed on for the contract to reject, because null would detach the keys.
      const typed = this.lease.trim();
      return { kind, lease: typed === '' ? null : (parseLeaseId(typed) ?? typed) };
    }
    const [from, to] = [typedBytes(this.from), typedBytes(this.to)];
    const renaming = { from, to, replace: this.replace };
    if (kind === 'copy' && this.includesLeased) return { kind, ...renaming, includesLeased: true };
    return { kind, ...renaming };
  }

  /** Returns a sample of leases to choose from. */
  readLeases(): Promise<{ leases: LeaseChoice[] }> {
    return this.client.call('leases.choices', { clusterId: this.clusterId, acceptsReadable: true });
  }

  override startCheck(): void {
    if (this.problem === null) super.startCheck();
  }

  override get writesPerKey(): number {
    return this.kind === 'move' ? 2 : 1;
  }

  protected get writes(): number {
    return (this.check?.changes ?? 0) * this.writesPerKey;
  }

  protected openCheck(handlers: StreamHandlers<'keys.bulkCheck'>): void {
    const { clusterId, scope, action } = this;
    this.task.run(
      this.client,
      'keys.bulkCheck',
      {
        clusterId,
        scope,
        action,
        sampleSize: SAMPLE_KEYS,
        matchedAt: this.#matchedAt,
      },
      handlers,
    );
  }

  protected openRun(revision: number, handlers: StreamHandlers<'keys.bulkRun'>): void {
    const { clusterId, scope, action } = this;
    const input = { clusterId, scope, action, revision, stays: true };
    this.task.run(this.client, 'keys.bulkRun', input, handlers);
  }
}

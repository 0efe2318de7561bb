import type { ContractClient, StreamHandlers } from '#api/client.ts';
import type { KeyOrPrefix } from '#common/users/spans.ts';
import { ChangeRun } from '#components/operations/change-run.svelte.ts';
import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import type { PlanPreview, PlanRules } from '#contract/keys/plan.ts';
import { parseLeaseId } from '#contract/leases/lease-id.ts';
import type { LeaseChoice } from '#contract/leases/leases.ts';
import { typedBytes } from '#lib/bytes.ts';
import type { SelectedMatches } from '../search/selected-matches.ts';
import { parseTtl } from '../typed-ttl.ts';

export type BulkKind = BulkAction['kind'];

/** The number of keys that the preview names. */
const SAMPLE_KEYS = 200;

/** The form and the progress of a bulk delete, copy, move or lease change. */
export class BulkModel extends ChangeRun<PlanPreview> {
  readonly scope: BulkScope;
  readonly kind: BulkKind;
  /** See SelectedMatches. */
  readonly hasMore: boolean;
  readonly #matchedAt: number | undefined;
  from = $state('');
  to = $state('');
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
    return { kind, from: typedBytes(this.from), to: typedBytes(this.to) };
  }

  /** Returns a sample of leases to choose from. */
  readLeases(): Promise<{ leases: LeaseChoice[] }> {
    return this.client.call('leases.choices', { clusterId: this.clusterId, acceptsReadable: true });
  }

  /** Changes a rule of the form, which the user then previews. */
  editRules(rules: PlanRules): void {
    this.rules = { ...this.rules, ...rules };
    this.edited();
  }

  override startCheck(): void {
    if (this.problem === null) super.startCheck();
  }

  override get writesPerKey(): number {
    return this.kind === 'move' ? 2 : 1;
  }

  protected openCheck(handlers: StreamHandlers<'keys.bulkCheck'>): void {
    const { clusterId, scope, action, rules } = this;
    const options = { sampleSize: SAMPLE_KEYS, matchedAt: this.#matchedAt };
    const input = { clusterId, scope, action, rules, ...options };
    this.task.run(this.client, 'keys.bulkCheck', input, handlers);
  }

  protected openRun(revision: number, handlers: StreamHandlers<'keys.bulkRun'>): void {
    const { clusterId, scope, action, rules } = this;
    const input = { clusterId, scope, action, rules, revision, stays: true };
    this.task.run(this.client, 'keys.bulkRun', input, handlers);
  }
}

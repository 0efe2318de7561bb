import type { PlantedBug } from './types.ts';

const EXPIRY = 'src-main/node/lease/expiry.ts';
const LEASE_TIMES = 'src-main/node/server/leader/lease-times.ts';

/** Leases. */
export const LEASE_BUGS: readonly PlantedBug[] = [
  {
    name: 'old-leaders-revocation-honoured',
    breaks:
      'A paused leader makes its successor revoke a lease that was renewed there (etcd 15247)',
    violates: ['lease: never early'],
    edits: [
      {
        file: 'src-main/node/server/group/proposals.ts',
        find: 'if (waiting.onlyInTerm === undefined || waiting.onlyInTerm === leadingTerm) taken',
        replace: 'if (leadingTerm !== -1) taken',
      },
    ],
  },
  {
    name: 'old-leader-renews',
    breaks: 'A paused or partitioned leader renews leases without confirming its leadership',
    violates: ['lease: never early', 'lease: dead', 'lease: alive'],
    edits: [
      {
        file: LEASE_TIMES,
        find: '      if (this.#needsConfirmation(call)) await this.#deps.confirmLeadership();\n',
        replace: '',
      },
      {
        file: 'src-main/node/api/lease.ts',
        find: "    await this.#backend.linearizableRead(undefined, 'NoLeader');\n",
        replace: '',
      },
    ],
  },
  {
    name: 'keep-alive-of-revoked-lease',
    breaks: 'A keep-alive succeeds on a lease that was revoked (etcd 13675)',
    violates: ['lease: dead', 'lease: never early'],
    edits: [
      {
        file: EXPIRY,
        find: '    this.#leases.delete(id);\n    this.#expiries.remove(lease.expiry);',
        replace: '    this.#expiries.remove(lease.expiry);',
      },
    ],
  },
  {
    name: 'keep-alive-races-revocation',
    breaks: 'A keep-alive renews a lease whose revocation is in progress',
    violates: ['lease: never early', 'lease: dead'],
    edits: [
      {
        file: EXPIRY,
        find: 'if (lease === undefined || this.#isOver(lease)) return undefined;',
        replace: 'if (lease === undefined) return undefined;',
      },
      {
        file: LEASE_TIMES,
        find: '    if (this.#leases.isExpired(leaseId)) await this.#leases.whenSettled(leaseId);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'lease-not-extended-on-leader-change',
    breaks: 'A new leader counts lease time from before its election, so the lease expires early',
    violates: ['lease: never early'],
    edits: [
      {
        file: EXPIRY,
        find: "    for (const view of leases) this.#add(view, extendMs).since = 'election';",
        replace: '    for (const view of leases) this.#add({ ...view, remainingTtl: 1 }, 0);',
      },
    ],
  },
  {
    name: 'ttl-reset-on-leader-change',
    breaks: 'A new leader resets a long lease to its full TTL (etcd 9888)',
    violates: ['lease: eventually', 'lease: prolonged'],
    edits: [
      {
        file: EXPIRY,
        find: '  return remainingTtl > 0 ? remainingTtl : ttl;',
        replace: '  return remainingTtl > ttl ? remainingTtl : ttl;',
      },
    ],
  },
  {
    name: 'lease-never-ends-after-leader-change',
    breaks: 'A new leader does not know the leases that its predecessor granted',
    violates: ['liveness', 'lease: eventually', 'lease: alive'],
    edits: [
      {
        file: EXPIRY,
        find: "    for (const view of leases) this.#add(view, extendMs).since = 'election';\n",
        replace: '',
      },
    ],
  },
  {
    name: 'frozen-follower-delays-expiry',
    breaks: 'The time for which a follower was frozen counts as work, and delays lease expiry',
    violates: ['lease: late', 'lease: eventually'],
    edits: [
      {
        file: 'src-main/node/server/group/stall-guard.ts',
        find: 'const MAX_GAP_MS = 1_000;',
        replace: 'const MAX_GAP_MS = Infinity;',
      },
    ],
  },
  {
    name: 'learner-delays-expiry',
    breaks: 'A long apply on a learner delays lease expiry',
    violates: ['lease: late'],
    edits: [
      {
        file: 'src-main/node/server/group/driver.ts',
        find: 'if (!this.#o.raft.confState.learners.includes(id)) ',
        replace: '',
      },
    ],
  },
  {
    name: 'busy-follower-loses-leases',
    breaks: 'A lease expires while its renewal waits at a busy follower',
    violates: ['lease: stalled'],
    edits: [
      {
        file: 'src-main/node/server/group/driver.ts',
        find: '!this.#o.raft.confState.learners.includes(id)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'key-stays-with-its-old-lease',
    breaks: 'A key that moved to another lease is still deleted with the first one',
    violates: [
      'lease: outlives',
      'linearizable: response',
      'linearizable: search',
      'linearizable: applied',
    ],
    edits: [
      {
        file: 'src-main/node/mvcc/kv-state.ts',
        find: "    if (from !== 0n) this.store.delete('leaseKeys', leaseKeyKey(from, key));\n",
        replace: '',
      },
    ],
  },
  {
    name: 'lease-leaves-a-key',
    breaks: 'Revoking a lease deletes only its first key',
    violates: ['lease: outlives', 'linearizable: response', 'linearizable: applied'],
    edits: [
      {
        file: 'src-main/node/apply/lease.ts',
        find: '  for (const key of keys) {',
        replace: '  for (const key of keys.slice(0, 1)) {',
      },
    ],
  },
];

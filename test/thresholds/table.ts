/**
 * The sizes, counts and periods at which the client and the services switch to another method, each with the check that
 * takes the other branch. A check is a test file that calls `expectToCross`, or the interruption checker.
 * A page size, a timeout or a limit that only truncates a result does not belong here.
 *
 * To add a threshold:
 * 1. Wrap its condition: `if (crosses('compare: many differences', count > LIMIT))`, from `#base/threshold.ts`.
 * 2. Exceed it in a test, by data or by injecting a lower limit, and call `expectToCross` with its name there.
 * 3. Add its row here. `npm test` fails if the code, the table and the test disagree.
 */
export const THRESHOLDS: Record<string, string> = {
  'bulk: lost write in a long history': 'src-main/services/keys/bulk/bulk-lost.server.test.ts',
  'compare: large values': 'src-main/services/compare/compare.server.test.ts',
  'compare: many differences': 'src-main/services/compare/differences.test.ts',
  'history: changes in many revisions': 'src-main/services/history/revert.test.ts',
  'history: distant revisions': 'src-main/services/history/revert.test.ts',
  'history: few deleted among many keys': 'src-main/services/history/net/net-page.test.ts',
  'history: long list of keys': 'src-main/services/history/net/net-page.test.ts',
  'history: many deleted keys': 'src-main/services/history/net/net-page.test.ts',
  'leases: burst of queries': 'src-main/services/leases/lease-list.server.test.ts',
  'leases: many followed leases': 'src-main/services/leases/many-leases.test.ts',
  'leases: many readings': 'src-main/services/leases/many-leases.test.ts',
  'leases: scan instead of queries': 'src-main/services/leases/lease-search.test.ts',
  'live rows: flood of events': 'src-main/services/keys/live/key-follower.server.test.ts',
  'reads: distant cluster': 'src-main/services/keys/key-previews.test.ts',
  'reads: distant offset': 'src-main/services/keys/range-cursor.test.ts',
  'reads: large previews': 'src-main/services/keys/key-previews.test.ts',
  'reads: many single keys': 'src-main/remote/read-txn.server.test.ts',
  'reads: scattered keys': 'src-main/services/keys/key-lookup.server.test.ts',
  'replay: busy range': 'src-main/services/history/long-history.server.test.ts',
  'replay: expensive history': 'src-main/services/watch/backlog-guard.server.test.ts',
  'replay: long history': 'src-main/services/history/long-history.server.test.ts',
  'storage: sample of writes at its limit':
    'src-main/services/storage/writes/write-sampler.server.test.ts',
  'storage: usage tree over its budget': 'src-main/services/storage/usage.test.ts',
  'timeouts: distant cluster': 'src-main/remote/round-trip.test.ts',
  'watch: backlog in a large database': 'src-main/services/watch/backlog-guard.server.test.ts',
  'watch: keys in a large database': 'test/robustness/interruptions/ballast.ts',
  'watch: large response': 'src-main/remote/watch/watch-responses.test.ts',
  'watch: long backlog': 'src-main/services/watch/backlog-guard.server.test.ts',
  'watch: more than a few keys': 'test/robustness/interruptions/ballast.ts',
  'watch: oversized response': 'src-main/remote/watch/watch.server.test.ts',
  'watch: suspended process': 'src-main/services/watch/backlog-guard.server.test.ts',
  'watch: too many keys to sort': 'src-main/remote/watch/watch-history.test.ts',
};

// Divides the gate's test files between `npm test` and `npm run test:integration`.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './commands.mjs';

/** The tests with servers that `npm test` runs. They need no program but Node, and a browser for the second. */
export const SMOKE = { servers: 'test/app/smoke.test.ts', browser: 'test/e2e/main-views.spec.ts' };

/** The slowest randomized and exhaustive unit tests. `npm test` leaves them to `test:integration`. */
export const SLOW_PROPERTIES = [
  'src-main/common/startup/examine.test.ts',
  'src-main/common/storage/forecast.test.ts',
  'src-main/node/apply/state-machine.property.test.ts',
  'src-main/node/bolt/hash.test.ts',
  'src-main/node/mvcc/versions.test.ts',
  'src-main/node/raft/cluster.test.ts',
  'src-main/node/storage/lmdb-store.property.test.ts',
  'src-main/node/wal/wal-every-byte.test.ts',
  'src-main/services/history/net/net-page.test.ts',
  'src-main/services/history/revert.test.ts',
  'src-main/services/keys/files/accounting.test.ts',
  'src-main/services/keys/files/detect/evidence.test.ts',
  'src-main/services/leases/many-leases.test.ts',
  'src-renderer/views/keys/detail/conflicts/json-merge.test.ts',
  'src-renderer/views/keys/detail/conflicts/merge-proof.dom.test.ts',
  'test/chains/chains.test.ts',
  'test/sim/kills.test.ts',
  'test/sim/oracles/linearizable.test.ts',
  'test/sim/sim.test.ts',
];

/** Returns whether a test file may skip a test for a reason other than the platform, or looks for a program. */
export function mayNeedPrograms(source) {
  const skips = /\.(skipIf|runIf|skip)\((?!process\.platform [!=]== '\w+'\))/;
  return skips.test(source) || source.includes('/find.mjs');
}

/** Returns every file of Vitest with its source, by its path from the project's root. */
export function readTestFiles() {
  return ['src-main', 'src-renderer', 'resources', 'test']
    .flatMap((dir) =>
      readdirSync(join(root, dir), { recursive: true }).map((name) => join(dir, name)),
    )
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => ({ file, source: readFileSync(join(root, file), 'utf8') }));
}

/** `npm test` offers no external programs to the unit tests, so `test:integration` runs these files again with them. */
export function findFilesWithPrograms() {
  return readTestFiles().flatMap(({ file, source }) => (mayNeedPrograms(source) ? file : []));
}

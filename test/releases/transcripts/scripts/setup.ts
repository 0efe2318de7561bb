/** The options that `clusters create`, `restore`, `up` and `run` share, and `clusters set` and `reset`. */
import type { Script } from '../script.ts';
import { post } from './common.ts';

const COMMON = '--json --confirm dev --data-dir .data';
const STORAGE =
  '--quota-backend-bytes 67108864 --auto-compaction-mode revision --auto-compaction-retention 100';
const FLAG = '--node-flag max-txn-ops=2';
const SEED = '--seed seed --seed-format properties --seed-encoding windows-1252';
const FIXED = '--timing paper --strict-capability --enable-v2';
const THREE_READS = post('kv/txn', { success: Array(3).fill({ request_range: { key: 'AA==' } }) });
const PACK = `
import { execFileSync } from 'node:child_process';
execFileSync('tar', ['-czf', '.dev.tar.gz', 'dev.db']);
`;

export const SETUP: Record<string, Script> = {
  setup: {
    files: { seed: 'name=ä\n', 'pack.mjs': PACK },
    steps: `
      raftdeck clusters create dev --nodes 1 --port $PORT0 ${STORAGE} ${FLAG} ${SEED} ${FIXED} --engine bundled --json
      observe $URL0
      ${THREE_READS}
      put /a 1
      raftdeck clusters snapshot dev dev.db
      observe
      raftdeck clusters set --cluster dev --write-out json
      raftdeck clusters set dev --port $PORT2 ${STORAGE} --node-flag max-request-bytes=4096 --remove-flag max-txn-ops ${COMMON}
      raftdeck clusters set dev --node-flag name=other
      raftdeck clusters reset dev
      raftdeck clusters reset dev --yes ${COMMON}
      raftdeck keys get name --json
      raftdeck keys export
      raftdeck clusters reset --cluster dev --empty --yes --write-out json
      raftdeck keys export
      node pack.mjs
      raftdeck clusters reset dev --seed .dev.tar.gz --entry dev.db --yes
      raftdeck keys get /a --json
      raftdeck clusters reset dev ${SEED} --yes
      raftdeck keys export
      raftdeck clusters restore dev.db copy --nodes 1 --port $PORT4 ${STORAGE} ${FLAG} ${FIXED} --engine bundled --json
      observe $URL4`,
  },
  'raise-revision': {
    files: { seed: 'name=ä\n' },
    steps: `
      raftdeck clusters create dev --nodes 1 --port $PORT0 --seed seed --seed-format properties --json
      observe $URL0
      put /a 1
      observe
      raftdeck clusters reset dev --raise-revision --yes ${COMMON}
      raftdeck keys get name --json
      raftdeck keys get /a
      raftdeck clusters reset dev --no-raise-revision --yes ${COMMON}
      raftdeck keys get name --json`,
  },
  temporary: {
    files: { seed: 'name=ä\n' },
    steps: `
      raftdeck up --nodes 1 --port $PORT0 ${FLAG} ${SEED} --throw-away &
      observe $URL0
      ${THREE_READS}
      observe
      stop
      raftdeck run ${STORAGE} ${FIXED} --engine bundled -- '$NODE' -p process.env.ETCD_ENDPOINTS
      raftdeck clusters create dev --nodes 1 --base-port $PORT2
      raftdeck fault heal dev --user root --password secret --json`,
  },
  'database-reset': {
    needs: 'postgres',
    steps: `
      raftdeck clusters create dev --nodes 1 --port $PORT0 --database-url $DATABASE
      observe $URL0
      put /a 1
      raftdeck clusters reset dev --yes`,
  },
};

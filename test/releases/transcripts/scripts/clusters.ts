/** Local clusters, `up`, and the commands that start the app. */
import { each, type Script } from '../script.ts';
import { DEV, post } from './common.ts';

const COMMON = '--json --confirm dev --data-dir .data';
const BY_FLAG = '--cluster dev --write-out json';
const CLIENT_HOST = '--client-host etcd.test=127.0.0.1';
const PORT_IN_USE = {
  level: 'fatal',
  ts: '2026-01-05T10:00:00.000Z',
  msg: 'discovery failed',
  error: 'listen tcp 10.0.0.1:2380: bind: address already in use',
};
const TLS = '.data/clusters/dev/tls';

export const CLUSTERS: Record<string, Script> = {
  clusters: {
    isInGate: true,
    steps: `
      raftdeck --version
      changed in stdout: it is a new version
      raftdeck clusters create dev --nodes 1 --base-port $PORT0 ${COMMON}
      observe $URL0
      put /a 1
      raftdeck clusters status dev ${COMMON}
      raftdeck clusters status missing
      raftdeck status --cluster dev --json
      raftdeck status dev --all-members --dial-timeout 30s --json
      raftdeck members list --cluster dev --json
      raftdeck clusters snapshot dev dev.db --node n1 ${COMMON}
      raftdeck clusters snapshot dev dev.db
      raftdeck clusters create idle --base-port $PORT4 --no-start --json
      raftdeck clusters create even --nodes 2
      raftdeck clusters restore dev.db copy --nodes 1 --base-port $PORT2 --no-start ${COMMON}
      raftdeck clusters start copy ${COMMON}
      observe $URL2
      raftdeck nodes restart dev n1 ${COMMON}
      raftdeck clusters stop dev ${COMMON}
      raftdeck clusters remove dev
      raftdeck clusters remove dev --yes --keep-data ${COMMON}
      raftdeck clusters list ${COMMON}`,
  },
  nodes: {
    steps: `
      raftdeck clusters create dev --nodes 1 --base-port $PORT0
      raftdeck nodes pause dev n1 ${COMMON}
      raftdeck nodes resume dev n1 ${COMMON}
      raftdeck nodes kill dev n1 ${COMMON}
      raftdeck nodes start dev n1 ${COMMON}
      raftdeck nodes stop dev n1 ${COMMON}
      raftdeck nodes stop dev n9`,
  },
  'no-quorum': {
    steps: `
      raftdeck clusters create dev --base-port $PORT0
      ${post('kv/range', { key: btoa('a') })}
      raftdeck nodes kill dev n2
      raftdeck nodes kill dev n3
      ${post('kv/range', { key: btoa('a'), serializable: true })}
      ${post('maintenance/defragment')}`,
  },
  secured: {
    steps: `${DEV}
      put /a 1
      observe
      raftdeck clusters snapshot dev dev.db
      raftdeck clusters secure dev
      raftdeck clusters secure dev --yes ${COMMON}
      raftdeck keys get /a
      raftdeck clusters unsecure dev --yes ${COMMON}
      raftdeck clusters start dev --other-ports --json
      raftdeck clusters create new --tls --nodes 1 --base-port $PORT2 --json
      raftdeck clusters restore dev.db copy --tls --nodes 1 --base-port $PORT4 --json
      raftdeck keys get /a --cluster copy
      ${post('auth/user/changepw', { name: 'root', password: 'secret' })}
      ETCDCTL_USER=root:secret raftdeck clusters secure dev --yes`,
  },
  recovery: {
    steps: `
      raftdeck clusters create dev --base-port $PORT0
      observe $URL0
      put /a 1
      observe
      raftdeck nodes kill dev n2
      raftdeck nodes kill dev n3
      raftdeck clusters recover dev --node n1 --yes ${COMMON}
      raftdeck keys get /a
      ${post('auth/user/add', { name: 'ann', password: 'secret' })}
      ${post('auth/user/grant', { user: 'ann', role: 'root' })}
      raftdeck clusters secure dev --yes
      raftdeck clusters list --all --json
      raftdeck clusters snapshot dev dev.db --user ann --password secret --cacert ${TLS}/ca.pem --cert ${TLS}/program.pem --key ${TLS}/program.pem --insecure-skip-tls-verify --json`,
  },
  'cluster-flag': {
    steps: `
      raftdeck clusters create dev --nodes 1 --base-port $PORT0 --write-out json
      raftdeck clusters list --write-out json
      raftdeck doctor --cluster dev --hash --metrics-endpoints $URL0
      ${each(['pause-leases', 'resume-leases'], (command) => `raftdeck clusters ${command} ${BY_FLAG} ${COMMON}`)}
      raftdeck clusters snapshot dev.db ${BY_FLAG}
      raftdeck fault heal ${BY_FLAG}
      ${each(['status', 'secure --yes', 'unsecure --yes', 'stop', 'start'], (command) => `raftdeck clusters ${command} ${BY_FLAG}`)}
      raftdeck nodes pause n1 ${BY_FLAG}
      ${each(['resume', 'restart', 'stop', 'start', 'kill'], (command) => `raftdeck nodes ${command} n1 ${BY_FLAG}`)}
      raftdeck clusters remove --yes ${BY_FLAG}
      raftdeck clusters create dev --base-port $PORT4
      raftdeck nodes kill dev n2
      raftdeck nodes kill dev n3
      raftdeck clusters recover --node n1 --yes ${BY_FLAG}
      raftdeck up --nodes 1 --base-port $PORT2 --data-dir .up --write-out json &
      stop
      raftdeck options
      raftdeck completion bash`,
  },
  'client-host': {
    files: { 'etcd.log': `${JSON.stringify(PORT_IN_USE)}\n` },
    steps: `
      raftdeck clusters create dev --nodes 1 --base-port $PORT0 ${CLIENT_HOST} --json
      ${post('cluster/member/list')}
      raftdeck requests --client a --exclude-client b --exclude-method Range --effects --cluster dev &
      stop
      raftdeck clusters snapshot dev dev.db
      raftdeck clusters restore dev.db copy --nodes 1 --base-port $PORT2 --no-start ${CLIENT_HOST} --json
      raftdeck clusters start dev --client-host 127.0.0.1 --json
      raftdeck storage defragment --cluster dev --yes --force --json
      raftdeck storage disarm nospace --cluster dev --json
      raftdeck doctor --log etcd.log --json
      raftdeck up --nodes 1 --base-port $PORT4 --data-dir .up ${CLIENT_HOST} --pause-lease-expiry --json &
      stop
      raftdeck run --port $PORT6 ${CLIENT_HOST} -- '$NODE' -p process.env.ETCD_ADVERTISED_ENDPOINTS
      raftdeck __complete --bash -- 'raftdeck keys ge' ge`,
  },
  members: {
    steps: `
      raftdeck clusters create dev --nodes 1 --base-port $PORT0
      raftdeck members add --cluster dev
      raftdeck members promote n2 --cluster dev --json
      raftdeck members move-leader n2 --cluster dev --json
      raftdeck members remove n1 --cluster dev
      raftdeck members remove n1 --cluster dev --yes --force --json`,
  },
  'member-dir': {
    needs: 'etcd',
    steps: `
      raftdeck up --engine '$ETCD' --nodes 1 --base-port $PORT0 --data-dir .up &
      stop
      raftdeck doctor --member-dir .up/nodes/n1/data --json`,
  },
  'peer-urls': {
    files: { 'etcd.log': `${JSON.stringify(PORT_IN_USE)}\n` },
    steps: `
      raftdeck doctor --log etcd.log --deployment systemd --json
      raftdeck clusters create dev --nodes 1 --base-port $PORT0
      raftdeck members update n1 --peer-urls $URL6 --cluster dev --json`,
  },
  upgrade: {
    steps: `
      raftdeck clusters create dev --nodes 1 --base-port $PORT0
      raftdeck keys put /a 1
      raftdeck keys put /a 2
      raftdeck keys watch /a --rev 3 --no-prev-kv --json &
      stop
      raftdeck doctor --upgrade --download --cluster dev --json
      raftdeck members add --cluster dev
      raftdeck members remove n2 --cluster dev --yes --prepared --json`,
  },
  'app-flags': {
    needs: 'headless',
    steps: `${DEV}
      raftdeck clusters snapshot dev dev.db
      raftdeck app --download-electron --no-sandbox --data-dir .other &
      raftdeck open dev.db --no-sandbox --data-dir .other`,
  },
  up: {
    isInGate: true,
    steps: `
      raftdeck up --nodes 1 --base-port $PORT0 --data-dir .up --json --timing paper --quota-backend-bytes 67108864 --auto-compaction-mode revision --auto-compaction-retention 100 --strict-capability &
      observe $URL0
      put /a 1
      stop
      raftdeck up --data-dir .up --json &
      observe $URL0
      stop
      raftdeck up --nodes 1 --base-port $PORT2 --throw-away &
      stop`,
  },
  'up-etcd': {
    needs: 'etcd',
    steps: `
      raftdeck up --engine '$ETCD' --nodes 1 --base-port $PORT0 --json &
      observe $URL0
      put /a 1
      stop`,
  },
  'up-tls-and-v2': {
    steps: `
      raftdeck up --nodes 1 --base-port $PORT0 --data-dir .up --tls --json &
      stop
      raftdeck up --nodes 1 --base-port $PORT2 --enable-v2 --json &
      http PUT $URL2/v2/keys/a value=1
      stop`,
  },
  app: {
    needs: 'headless',
    steps: `
      raftdeck serve --port $PORT0 --no-open --data-dir .data &
      raftdeck clusters create idle --base-port $PORT4 --no-start --json
      stop
      raftdeck app --data-dir .other &
      stop`,
  },
  open: {
    needs: 'headless',
    steps: `${DEV}
      raftdeck clusters snapshot dev dev.db
      raftdeck serve --port $PORT2 --no-open --data-dir .other &
      raftdeck open dev.db --data-dir .other
      raftdeck open missing.db --data-dir .other`,
  },
};

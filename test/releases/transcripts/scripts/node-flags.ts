/** The flags of a node. For those that only tune it, a transcript shows that it starts and serves. */
import { each, type Script } from '../script.ts';
import { DEV, node, post, SECURE_URL, SERVER_TLS } from './common.ts';

const FIRST_FLAGS = [
  '--initial-cluster-state new --initial-cluster-token shop --heartbeat-interval 50 --election-timeout 500',
  '--pre-vote=false --strict-capability --strict-reconfig-check --snapshot-count 100 --max-snapshots 2 --max-wals 2',
  '--auto-compaction-mode periodic --auto-compaction-retention 1h --quota-backend-bytes 67108864',
  '--max-request-bytes 4096 --max-txn-ops 4 --logger zap --log-level warn --log-outputs stderr',
  '--experimental-compaction-batch-limit 10 --experimental-compaction-sleep-interval 10ms --experimental-fault-lab',
  '--experimental-corrupt-check-time 1h --experimental-initial-corrupt-check --experimental-max-learners 2',
  '--experimental-watch-progress-notify-interval 5s --experimental-restore-from dev.db',
].join(' ');
const TLS_FLAGS = [
  `${SERVER_TLS} --client-crl-file crl.pem --client-cert-allowed-hostname localhost`,
  '--tls-min-version TLS1.2 --tls-max-version TLS1.2 --cipher-suites TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  '--peer-cert-file server.pem --peer-key-file server.pem --peer-trusted-ca-file ca.pem --peer-client-cert-auth',
  '--peer-client-cert-file client.pem --peer-client-key-file client.pem --peer-crl-file crl.pem',
  '--experimental-peer-skip-client-san-verification',
].join(' ');
const KEEPALIVE_FLAGS =
  '--grpc-keepalive-interval 1m --grpc-keepalive-timeout 10s --grpc-keepalive-min-time 1s';
const BOTH = `$URL0,${SECURE_URL}`;
const SECURE_PEER = 'https://127.0.0.1:$PORT1';
const ON_DATABASE =
  'raftdeck node --database-url $DATABASE --listen-client-urls $URL0 --advertise-client-urls $URL0';

function healthAs(name: string): string {
  return `CA='$DIR/ca.pem' CERT='$DIR/${name}.pem' http GET ${SECURE_URL}/health`;
}

export const NODE_FLAGS: Record<string, Script> = {
  node: {
    steps: `${DEV}
      put /a 1
      observe
      raftdeck clusters snapshot dev dev.db
      raftdeck clusters stop dev
      ${node()} ${FIRST_FLAGS} &
      observe $URL0
      ${each(['health', 'health?serializable=true', 'livez', 'readyz', 'missing'], (path) => `http GET $URL0/${path}`)}
      http GET $URL0/metrics
      http GET $URL0/version
      stop
      ${node()} --no-such-flag
      ETCD_SNAPSHOT_COUNT=many ${node()}`,
  },
  'node-tls': {
    steps: `
      ${node(BOTH, SECURE_PEER)} ${TLS_FLAGS} --peer-cert-allowed-hostname localhost &
      stop
      ${node(BOTH, SECURE_PEER)} ${TLS_FLAGS} --peer-cert-allowed-cn client &
      ${each(['client', 'revoked'], healthAs)}
      CA='$DIR/ca.pem' http GET ${SECURE_URL}/health
      stop
      ${node(BOTH, SECURE_PEER, '.auto')} --auto-tls --peer-auto-tls --self-signed-cert-validity 2 &
      ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true raftdeck keys put /a 1 --endpoints ${SECURE_URL} --json
      stop`,
  },
  'node-forced': {
    steps: `
      ${node(BOTH)} ${SERVER_TLS} --client-cert-allowed-cn client &
      ${each(['client', 'server'], healthAs)}
      http GET $URL0/debug/vars
      ${post('kv/put', { key: btoa('/a') })}
      stop
      ${node()} --force-new-cluster &
      observe $URL0
      stop`,
  },
  'node-keepalive': {
    steps: `
      ${node()} ${KEEPALIVE_FLAGS} --unsafe-no-fsync --experimental-control-dir '$DIR/.control' --experimental-lease-pause-file .paused &
      observe $URL0
      put /a 1
      stop`,
  },
  'node-private-rpcs': {
    steps: `
      ${node()} --experimental-private-rpcs &
      observe $URL0
      put /a 1
      stop`,
  },
  database: {
    needs: 'postgres',
    steps: `
      ${ON_DATABASE} &
      observe $URL0
      put /a 1
      stop
      raftdeck up --database-url $DATABASE --nodes 1 --base-port $PORT2 --json &
      observe $URL2
      stop`,
  },
  'database-sharded': {
    needs: 'shards',
    steps: `
      ${ON_DATABASE} --shard-database &
      observe $URL0
      put /a 1
      stop`,
  },
};

/** Every command with the flags that select a cluster and log in, and the variables that do the same. */
import { each, type Script } from '../script.ts';
import { CERTIFICATES, DEV, node, post, SECURE_URL, SERVER_TLS } from './common.ts';

/** The client certificate names no user, so a command needs both the certificate and the login. */
const SECURED_NODE = `
  ${node(`$URL0,${SECURE_URL}`)} ${SERVER_TLS} --bcrypt-cost 4 &
  ${post('auth/user/add', { name: 'root', password: 'secret' })}
  ${post('auth/user/grant', { user: 'root', role: 'root' })}
  ${post('auth/enable')}
  observe $URL0 secret`;
const ADDRESS = `--endpoints ${SECURE_URL} ${CERTIFICATES} --insecure-skip-tls-verify`;
const LOGIN = `${ADDRESS} --user root --password secret`;
const SECOND = LOGIN.replaceAll('--', '--to-');
const COMMON = '--confirm any --escapes --json --data-dir .other';
const VARIABLES = `ETCDCTL_ENDPOINTS=127.0.0.1:$PORT2 ETCDCTL_CACERT=ca.pem ETCDCTL_CERT=client.pem ETCDCTL_KEY=client.pem`;

const COMMANDS = [
  'put /a\\x31 1',
  'get /a\\x31',
  'list',
  'search a',
  'history /a1',
  'copy /a1 --to /b',
  'move /b --to /c',
  'lease none /c',
  'delete /c',
  'restore /c',
  'export',
  'import keys.csv',
  'undo b2',
  'cancel',
  'operations',
];
const LATER_COMMANDS = [
  `copy /a1 --to /second ${SECOND}`,
  `diff /a --to /s ${SECOND}`,
  'usage',
  'manifests --namespace shop -o shop.yaml',
  'resume b2',
  'forget b2',
];
const LIMITS = '--write-out json --command-timeout 1m --dial-timeout 30s';
const DISTINCT = '--distinct-from twin';
const files = { 'keys.csv': 'key,value\n/d,4\n' };

export const ACCESS: Record<string, Script> = {
  access: {
    files,
    steps: `${SECURED_NODE}
      ${each(COMMANDS, (command) => `raftdeck keys ${command} ${ADDRESS} --user root:secret ${COMMON}`)}
      ${VARIABLES} ETCDCTL_USER=root ETCDCTL_PASSWORD=secret raftdeck keys get /a1
      ${VARIABLES} ETCDCTL_USER=root:wrong raftdeck keys get /a1
      ${VARIABLES} raftdeck keys get /a1`,
  },
  'access-second-cluster': {
    files,
    steps: `${SECURED_NODE}
      ${each([...COMMANDS, ...LATER_COMMANDS], (command) => `raftdeck keys ${command} ${LOGIN} ${COMMON}`)}
      RAFTDECK_TO_PASSWORD=secret raftdeck keys diff ${LOGIN} --to-endpoints $URL0 --to-user root
      raftdeck backup --to backups ${LOGIN} --json --data-dir .other`,
  },
  'access-timeouts': {
    files,
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      ${each([...COMMANDS, ...LATER_COMMANDS], (command) => `raftdeck keys ${command} ${LOGIN} ${COMMON} ${LIMITS} ${DISTINCT}`)}
      raftdeck keys watch /d --rev 1 ${LOGIN} ${COMMON} ${LIMITS} ${DISTINCT} &
      stop
      ${each(['leases', 'storage reclaim --dry-run'], (command) => `raftdeck ${command} ${LOGIN} --confirm any --json --data-dir .other ${LIMITS} ${DISTINCT}`)}
      raftdeck requests --errors --slower-than 60000 ${LOGIN} ${COMMON} ${LIMITS} ${DISTINCT} &
      stop
      observe $URL0 secret
      raftdeck backup --to backups ${LOGIN} ${LIMITS} --data-dir .other
      raftdeck clusters status ${LOGIN} ${LIMITS} --data-dir .other
      raftdeck doctor --no-hash ${LOGIN} ${LIMITS} --json --data-dir .other
      raftdeck connections add prod ${ADDRESS} --user root --password secret --write-out json
      raftdeck connections edit prod ${LOGIN} --write-out json
      raftdeck exec --cluster prod ${CERTIFICATES} --insecure-skip-tls-verify --user root --password secret --confirm prod --data-dir .data -- '$NODE' -e process.exitCode=7`,
  },
  'access-repairs': {
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      ${each(
        [
          'members add --peer-urls $URL6 --name two --force',
          'members promote $URL6 --force',
          'members remove missing --force --yes',
          'members move-leader one',
          'storage defragment --node one --dry-run',
          'storage defragment --yes --force',
          'storage disarm nospace --force',
        ],
        (command) =>
          `raftdeck ${command} ${LOGIN} --confirm any --json --data-dir .other ${LIMITS} ${DISTINCT}`,
      )}
      raftdeck backup --node one --to evidence ${LOGIN} --json --data-dir .other
      raftdeck connections add prod ${LOGIN} ${DISTINCT} --json --data-dir .other
      raftdeck connections edit prod ${LOGIN} ${DISTINCT} --json --data-dir .other
      raftdeck exec --node one ${LOGIN} ${DISTINCT} --data-dir .other -- '$NODE' -e process.exitCode=7`,
  },
  'access-peer-urls': {
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      raftdeck members add --peer-urls $URL6 --name two --deployment kubeadm ${LOGIN} --json
      raftdeck members update $URL6 --peer-urls $URL7 --force ${LOGIN} --confirm any --json --data-dir .other ${LIMITS} ${DISTINCT}`,
  },
  'access-growth-and-undo': {
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      raftdeck storage growth ${LOGIN} --confirm any --json --data-dir .other ${LIMITS} ${DISTINCT}
      raftdeck storage growth --cluster missing
      raftdeck keys put /a 1 ${LOGIN} ${COMMON}
      raftdeck keys delete --prefix /a --yes ${LOGIN} ${COMMON}
      let ID 0.id
      ${each(['undo', 'resume'], (command) => `raftdeck keys ${command} $ID --no-download ${LOGIN} ${COMMON}`)}`,
  },
  variables: {
    isInGate: true,
    steps: `${DEV}
      put /a 1
      ETCDCTL_ENDPOINTS=$URL0 raftdeck keys get /a --data-dir .other
      http_proxy=$URL9 HTTPS_PROXY=$URL9 raftdeck keys get /a
      ${each(
        ['CACERT=ca.pem', 'KEY=client.pem', 'USER=ann', 'PASSWORD=secret', 'AUTH_JWT_TOKEN=x'],
        (variable) => `ETCDCTL_${variable} raftdeck keys get /a --cluster dev`,
      )}
      ETCDCTL_CACERT=ca.pem raftdeck keys get /a --endpoints $URL0 --data-dir .other
      ETCDCTL_CACERT=ca.pem raftdeck clusters snapshot dev dev.db
      raftdeck keys get /a --endpoints $URL0 --cacert ca.pem --data-dir .other`,
  },
  'default-cluster': {
    steps: `${DEV}
      put /a 1
      raftdeck clusters create other --nodes 1 --base-port $PORT2
      raftdeck keys get /a
      raftdeck status --json
      RAFTDECK_CLUSTER=dev raftdeck status --json
      RAFTDECK_CLUSTER=dev raftdeck keys get /a
      RAFTDECK_CLUSTER=dev raftdeck keys get /a --cluster other
      RAFTDECK_CLUSTER=dev ETCDCTL_ENDPOINTS=$URL0 raftdeck keys get /a
      RAFTDECK_CLUSTER=dev ETCDCTL_ENDPOINTS=$URL2 raftdeck keys get /a
      RAFTDECK_CLUSTER=missing raftdeck keys get /a
      raftdeck clusters stop other
      raftdeck clusters status other`,
  },
  'access-changes': {
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      put /a 1
      ${each(['changes', 'revert 2 -y'], (command) => `raftdeck keys ${command} ${LOGIN} ${COMMON} ${LIMITS} ${DISTINCT}`)}`,
  },
};

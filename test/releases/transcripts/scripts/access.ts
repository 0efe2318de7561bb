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
  'go-on b1',
  'cancel',
  'put-away b1',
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
/** Flags that the fourth release added to the commands that connect. */
const LIMITS = '--write-out json --command-timeout 1m --dial-timeout 30s';
const DISTINCT = '--distinct-from twin';
const files = { 'keys.csv': 'key,value\n/d,4\n' };
const IGNORED =
  'differs from 3 in code stdout: 0.3.0 rejected variables that do not apply to the cluster';

export const ACCESS: Record<string, Script> = {
  access: {
    since: 2,
    files,
    steps: `${SECURED_NODE}
      ${each(COMMANDS, (command) => `raftdeck keys ${command} ${ADDRESS} --user root:secret ${COMMON}`)}
      ${VARIABLES} ETCDCTL_USER=root ETCDCTL_PASSWORD=secret raftdeck keys get /a1
      ${VARIABLES} ETCDCTL_USER=root:wrong raftdeck keys get /a1
      ${VARIABLES} raftdeck keys get /a1`,
  },
  'access-3': {
    since: 3,
    files,
    steps: `${SECURED_NODE}
      ${each([...COMMANDS, ...LATER_COMMANDS], (command) => `raftdeck keys ${command} ${LOGIN} ${COMMON}`)}
      RAFTDECK_TO_PASSWORD=secret raftdeck keys diff ${LOGIN} --to-endpoints $URL0 --to-user root
      raftdeck backup --to backups ${LOGIN} --json --data-dir .other`,
  },
  'access-4': {
    since: 4,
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
      differs from 4 in stdout.0.findings.0.nextStep.command stdout.0.findings.1.nextStep.command stdout.0.findings.2.nextStep.command: 0.4.0 guessed a command for the member's host, with a placeholder in it
      raftdeck doctor --no-hash ${LOGIN} ${LIMITS} --json --data-dir .other
      differs from 4 in stdout.0.findings.0.nextStep.command stdout.0.findings.1.nextStep.command stdout.0.findings.2.nextStep.command: 0.4.0 guessed a command for the member's host, with a placeholder in it
      raftdeck connections add prod ${ADDRESS} --user root --password secret --write-out json
      raftdeck connections edit prod ${LOGIN} --write-out json
      raftdeck exec --cluster prod ${CERTIFICATES} --insecure-skip-tls-verify --user root --password secret --confirm prod --data-dir .data -- '$NODE' -e process.exitCode=7`,
  },
  'access-5': {
    since: 5,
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
  'access-6': {
    since: 6,
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      raftdeck members add --peer-urls $URL6 --name two --deployment kubeadm ${LOGIN} --json
      raftdeck members update $URL6 --peer-urls $URL7 --force ${LOGIN} --confirm any --json --data-dir .other ${LIMITS} ${DISTINCT}`,
  },
  'access-8': {
    since: 8,
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      raftdeck storage growth ${LOGIN} --confirm any --json --data-dir .other ${LIMITS} ${DISTINCT}
      raftdeck storage growth --cluster missing
      raftdeck keys put /a 1 ${LOGIN} ${COMMON}
      raftdeck keys delete --prefix /a --yes ${LOGIN} ${COMMON}
      let ID 0.id
      ${each(['undo', 'resume', 'go-on'], (command) => `raftdeck keys ${command} $ID --no-download ${LOGIN} ${COMMON}`)}`,
  },
  variables: {
    since: 2,
    isInGate: true,
    steps: `${DEV}
      put /a 1
      ETCDCTL_ENDPOINTS=$URL0 raftdeck keys get /a --data-dir .other
      http_proxy=$URL9 HTTPS_PROXY=$URL9 raftdeck keys get /a
      ${each(
        ['CACERT=ca.pem', 'KEY=client.pem', 'USER=ann', 'PASSWORD=secret', 'AUTH_JWT_TOKEN=x'],
        (variable) => `ETCDCTL_${variable} raftdeck keys get /a --cluster dev\n${IGNORED}`,
      )}
      ETCDCTL_CACERT=ca.pem raftdeck keys get /a --endpoints $URL0 --data-dir .other
      ${IGNORED}
      ETCDCTL_CACERT=ca.pem raftdeck clusters snapshot dev dev.db
      differs from 3 in code files: 0.3.0 rejected variables that do not apply to the cluster
      raftdeck keys get /a --endpoints $URL0 --cacert ca.pem --data-dir .other
      differs from 2 in code stdout: 0.2.0 used plain text although the command asked to verify the server`,
  },
  'access-11': {
    since: 11,
    steps: `${SECURED_NODE}
      raftdeck connections add twin --endpoints $URL8 --no-test --data-dir .other
      put /a 1
      ${each(['changes', 'revert 2 --yes'], (command) => `raftdeck keys ${command} ${LOGIN} ${COMMON} ${LIMITS} ${DISTINCT}`)}`,
  },
};

// @module-tag integration
/** Every supported way to pass an address, credentials and the TLS switch, and the lookalikes that must be ignored. */
import { describe, expect, it } from 'vitest';
import { settingFor } from '#common/shell/command.ts';
import { SHELLS } from '#contract/app/shells.ts';
import { type Pasted, readPasted } from '../paste.ts';

type Case = [text: string, expected: Partial<Pasted>];

const A = 'https://a:2379';
const CTL = `etcdctl --endpoints=${A}`;
const ENV = `ETCDCTL_ENDPOINTS=${A}`;
const SKIP = 'ETCDCTL_INSECURE_SKIP_TLS_VERIFY';
const ann = { user: 'ann', password: 'pw' };
const files = { ca: '/ca', cert: '/c', key: '/k' };
const noPassword: Partial<Pasted> = { user: 'ann', unreadable: ['password'] };
const podEnv = (rest: string) => `env:\n- name: ETCDCTL_ENDPOINTS\n  value: ${A}\n${rest}`;
const podUser = (rest: string) =>
  podEnv(`- name: ETCDCTL_USER\n  value: ann\n- name: ETCDCTL_PASSWORD\n  ${rest}`);

function table(cases: Case[]): void {
  it.each(cases)('reads the settings in %j', (text, expected) => {
    expect(readPasted(text)).toEqual({ addresses: [A], ...expected });
  });
}

describe('a user and a password', () =>
  table([
    ...[
      `${CTL} --user ann:pw get a`,
      `${CTL} get a --user=ann --password=pw`,
      `${CTL} --user=bob:x --user=ann:pw`,
      `${CTL} -u ann:pw ls`,
      `${CTL} \\\n  --user ann:pw`,
      `${CTL} \\  \r\n  --user ann:pw`,
      `${CTL}\n  --user ann:pw`,
      `${CTL} --user ann:pw; echo --user bob:x`,
      `${CTL} --user ann:pw>out 2>&1 # --user bob:x`,
      `root@host:~# ${CTL} --user ann:pw`,
      ...[
        '  501  ',
        ' 7  2026-01-02 10:11:12 ',
        'sh-4.4# ',
        '/ # ',
        '➜  ops git:(main) ✗ ',
        '❯ ',
      ].map(
        (prompt) =>
          `${prompt}export ${ENV}\n${prompt}export ETCDCTL_USER=ann:pw\n${prompt}etcdctl get a`,
      ),
      `${CTL} –user ann:pw`,
      `PS C:\\> ${CTL} \`\n>> --user ann:pw`,
      `$env:${SKIP} = "true"\nRemove-Item Env:${SKIP}\n${CTL} --user ann:pw`,
      `kind: CalicoAPIConfig\nspec:\n  datastoreType: etcdv3\n  etcdEndpoints: ${A}\n  etcdUsername: ann\n  etcdPassword: pw`,
      `$ export ${ENV}\n$ etcdctl --user ann:pw get a`,
      `Here's the command:\n\`\`\`sh\n${CTL} --user 'ann:pw'\n\`\`\``,
      `--endpoints ${A} --user ann:pw`,
      `${A} --user ann:pw`,
      `su - etcd -c '${CTL} --user ann:pw'`,
      `k --user admin --insecure-skip-tls-verify exec pod -- e --endpoints=${A} --user ann:pw`,
      `Endpoints: ${A}\nUser: ann\nPassword: pw`,
      `ETCDCTL_ENDPOINTS = ${A}\nETCDCTL_USER = ann:pw`,
      `alias e='${CTL} --user ann:pw'`,
      `FLAGS="--endpoints=${A} --user ann:pw"\netcdctl $FLAGS get a`,
      `P=pw\n${CTL} --user "ann:\${P}"`,
      `${ENV} ETCDCTL_USER=ann:pw etcdctl get a`,
      `${ENV} ETCDCTL_USER=ann:pw`,
      `${ENV}\nETCDCTL_USER="ann" # who\nETCDCTL_PASSWORD='pw'`,
      `export ${ENV} ETCDCTL_USER=bob:x\nexport ETCDCTL_USER=ann:pw`,
      `declare -x ${ENV}\ndeclare -x ETCDCTL_USER="ann:pw"`,
      `set -x ETCDCTL_ENDPOINTS ${A}\nset -x ETCDCTL_USER ann:pw`,
      `sudo --user etcd env ETCDCTL_USER=ann:pw /usr/bin/${CTL}`,
      `docker exec --user 1001 -e ETCDCTL_USER=ann:pw etcd ${CTL}`,
      `docker run --rm --name etcdctl -u 1001 --entrypoint etcdctl etcd --endpoints ${A} --user ann:pw`,
      `kubectl --user admin exec etcd-0 -- sh -c "${CTL} --user 'ann:pw'"`,
      `$env:ETCDCTL_ENDPOINTS = "${A}"; $env:ETCDCTL_USER = 'ann:pw'`,
      `.\\etcdctl.exe --endpoints ${A} \`\n  --user ann:pw`,
      `set ${ENV}\r\nrem set ETCDCTL_USER=bob\r\nset "ETCDCTL_USER=ann:pw"`,
      `set P=pw\n${CTL} ^\n  --user ann:%P%`,
      `[Service]\nUser=etcd\nEnvironment="ETCDCTL_USER=ann" P=pw\nExecStart=/bin/${CTL} \\\n# why\n --password \${P}`,
      'https://ann:pw@a:2379',
      'etcdctl --endpoints https://ann:pw@a:2379',
      `curl -u ann:pw ${A}`,
      `curl -sSuann:pw -x http://proxy:3128 --url ${A}`,
      `ETCD_ENDPOINTS=${A}\nETCD_USERNAME=ann\nETCD_PASSWORD=pw`,
      `flanneld -etcd-endpoints=${A} -etcd-username ann -etcd-password pw`,
      'PATRONI_ETCD3_HOSTS=a:2379\nPATRONI_ETCD3_PROTOCOL=https\nPATRONI_ETCD3_USERNAME=ann\nPATRONI_ETCD3_PASSWORD=pw\nPATRONI_RESTAPI_PASSWORD=x',
      podUser('value: pw'),
      `- name: ETCDCTL_USER\n          value: ann:pw\n        - name: ETCDCTL_ENDPOINTS\n          value: ${A}`,
      `    - --endpoints=${A}\n    - --user=ann:$(P)\n    env:\n    - name: P\n      value: pw\n  volumes: []`,
      `command: [sh, -c, 'etcdctl --user "ann:$P"']\n${podEnv('- {name: P, value: pw}')}`,
      `services:\n  etcd:\n    user: "1001"\n    image: etcd\n    environment:\n      - ${ENV}\n      - ETCDCTL_USER=ann:pw`,
      `x: &e\n  ETCDCTL_USER: ann:pw\nenvironment:\n  <<: *e\n  ETCDCTL_ENDPOINTS: ${A}`,
      `$ cat env.yml\nETCDCTL_ENDPOINTS: ${A}\n# ETCDCTL_USER: bob\nETCDCTL_USER: ann:pw`,
      `  "ETCDCTL_ENDPOINTS": "${A}",\n  "ETCDCTL_USER": "ann:pw",`,
      JSON.stringify([{ Config: { User: '1001', Env: [ENV, 'ETCDCTL_USER=ann:pw'] } }]),
      JSON.stringify({ endpoints: [A], username: 'ann', password: 'pw' }),
      `deployment:\n  etcd:\n    host:\n      - ${A}\n    user: ann\n    password: pw`,
    ].map((text): Case => [text, ann]),
    [`${CTL} --user system:node --password pw`, { user: 'system:node', password: 'pw' }],
    [`${CTL} --user ann:p:w`, { user: 'ann', password: 'p:w' }],
    [`${CTL} --user ann`, { user: 'ann' }],
    [`ssh -p 22 -l me jump "${CTL} --user 'ann:pw'"`, { ...ann, sshHost: 'ssh://me@jump:22' }],
    [`ETCD_ADVERTISE_CLIENT_URLS=${A}\nETCD_ROOT_PASSWORD=pw`, { user: 'root', password: 'pw' }],
    [`ETCD_ROOT_PASSWORD=x ${CTL} --user ann:pw`, ann],
    [
      `curl ${A}/v3/auth/authenticate -d '{"name":"ann","password":"pw"}'`,
      { ...ann, addresses: [`${A}/v3/auth/authenticate`] },
    ],
  ]));

describe('a password with special characters', () =>
  table(
    (
      [
        [`${CTL} --user 'ann:pw;'`, 'pw;'],
        [`${CTL} --user 'ann:pw,'`, 'pw,'],
        [`${CTL} --user ann:p\\!w`, 'p!w'],
        [`${CTL} --user 'ann:$env:x %PATH% $(x)'`, '$env:x %PATH% $(x)'],
        [`${CTL} --user ann --password --key`, '--key'],
        ['https://ann:p%40w@a:2379', 'p@w'],
        ['https://ann:p,w@a:2379', 'p,w'],
        [`${ENV}\nETCDCTL_USER=ann:p w&(x)#y`, 'p w&(x)#y'],
        [`HOME=/root\nPWD=/\n${ENV}\nETCDCTL_USER=ann:p$w\\'x #y`, "p$w\\'x #y"],
        [`$env:ETCDCTL_USER = 'ann:it''s\\'\n${CTL}`, "it's\\"],
        [`$env:ETCDCTL_USER = "ann:\`$a""b"\n${CTL}`, '$a"b'],
        [`set ETCDCTL_USER=ann:a^&b 'c\n${CTL}`, "a&b 'c"],
        [`Environment=${ENV} "ETCDCTL_USER=ann:a $b%%"`, 'a $b%'],
        [`me@host:~$ env | grep ETCD\n${ENV}\nETCDCTL_USER=ann:p;w`, 'p;w'],
        [`etcd:\n  url: ${A}\n  username: ann\n  password: pa$word`, 'pa$word'],
        [podUser('value: 007'), '007'],
        [podUser('value: "a\\"b # c"'), 'a"b # c'],
        [podUser('value: pa$word'), 'pa$word'],
        [`environment:\n  - ${ENV}\n  - ETCDCTL_USER=ann:a$$b`, 'a$b'],
      ] as const
    ).map(([text, password]): Case => [text, { user: 'ann', password }]),
  ));

describe.each(SHELLS)('the variables that Raftdeck writes for %s', (shell) => {
  const password = "a b'$x`^&|;#(\\é";
  const variables = { ENDPOINTS: A, USER: 'ann', PASSWORD: password };
  const lines = Object.entries(variables).map(([name, value]) =>
    settingFor(shell, `ETCDCTL_${name}`, value),
  );
  table([[lines.join('\n'), { user: 'ann', password }]]);
});

describe('a value that cannot be determined from the text', () =>
  table([
    ...[
      `${CTL} --user ann:$PASSWORD`,
      `${CTL} --user "ann:\${PASSWORD:-x}"`,
      `${CTL} --user ann --password "$(cat "a b" | tr -d '\\n')"`,
      `${CTL} --user ann:\`cat file\``,
      `${CTL} --user ann:pa$$word`,
      `${CTL} --user ann:<password>`,
      `${CTL} --user ann --password “pw”`,
      `${ENV}\nETCDCTL_USER=ann:my pass -x`,
      `${CTL} --user 'ann:pw`,
      `${CTL} --user ann --password`,
      `P=x\nread -s P\n${CTL} --user ann:$P`,
      `${ENV}\nETCDCTL_USER=ann:p\\w`,
      `${ENV}\nETCDCTL_USER=ann\nETCDCTL_PASSWORD=\${P}`,
      `$env:ETCDCTL_PASSWORD = Get-Content file\n${CTL} --user ann`,
      `${CTL} --user ann:%PASSWORD%`,
      'https://ann:p%zzw@a:2379',
      podUser('valueFrom:\n    secretKeyRef: {name: etcd, key: password}'),
      podUser('value: $(OTHER)'),
      podUser('value: {{ .Values.password }}'),
      podUser('value: !vault pw'),
      podUser('value: *elsewhere'),
      `ETCDCTL_ENDPOINTS: ${A}\nETCDCTL_USER: ann:\${P}`,
    ].map((text): Case => [text, noPassword]),
    [podUser('value: "cut off'), { ...noPassword, isDamaged: true }],
    [`${CTL} --user $LOGIN --cacert $DIR/ca`, { unreadable: ['user', 'ca'] }],
    [`${CTL} --password pw`, { password: 'pw', unreadable: ['user'] }],
    [`curl -H 'Authorization: token' ${A}`, { unreadable: ['user'] }],
    [`${CTL},$OTHER:2379`, { unreadable: ['addresses'] }],
    [`ssh -J first second ${CTL}`, { unreadable: ['sshHost'] }],
  ]));

describe('text that is not a setting of the etcd client', () =>
  table(
    [
      `# export ETCDCTL_ENDPOINTS=b:1 ETCDCTL_USER=bob:x\nexport ${ENV}`,
      `# b:1\n${A} # this one`,
      `ETCDCTL_ENDPOINTS=b:1\n${ENV}`,
      `ETCDCTL_USER=\n${ENV}`,
      `export ETCDCTL_USER=bob ${ENV}\nunset ETCDCTL_USER`,
      `USER=alice\nPASSWORD=x\nKEY=y\nHTTP_PROXY=http://proxy:3128\n${ENV}`,
      `ETCD_USER=etcd\nETCD_ADVERTISE_CLIENT_URLS=${A}\nETCD_PEER_CERT_FILE=/peer`,
      `docker exec --user 1001 etcd ${CTL}`,
      `${CTL} put -- key --user=bob:x`,
      `${CTL} put key '--user bob:x --insecure-skip-tls-verify'`,
      `export ${ENV}\netcdctl put /doc <<EOF\n${SKIP}=true\nEOF`,
      `export ${ENV} ETCDCTL_USER=bob:x\nenv -u ETCDCTL_USER etcdctl get a`,
      `${CTL} get a | sort --key 2`,
      `${CTL} make-mirror --dest-user bob:x b:2379`,
      `kubectl --insecure-skip-tls-verify exec etcd-0 -- ${CTL}`,
      `kubectl exec etcdctl --insecure-skip-tls-verify=true --server https://k:6443 -- ${CTL}`,
      `curl -k -u bob:x https://example.com/etcd.tar.gz\n${CTL}`,
      `curl -d -k --proxy-insecure ${A}`,
      `${CTL} --insecure-transport --insecure-discovery`,
      `INSECURE=true\nINSECURE_SKIP_TLS_VERIFY=true\n${ENV}`,
      `${SKIP}=\n${ENV}`,
      `${SKIP}=true etcdctl version\n${CTL}`,
      `ETCDCTL_ENDPOINTS: ${A}\nETCDCTL_USER:\n${SKIP}:`,
      `containers:\n- command: [kubectl, --insecure-skip-tls-verify]\n- args: [--endpoints, '${A}']`,
      `etcd --listen-peer-urls https://a:2380 --advertise-client-urls ${A} --peer-key-file /peer`,
    ].map((text): Case => [text, {}]),
  ));

describe('the switch that skips TLS verification', () => {
  const forms = [
    (value: string) => `${CTL} --insecure-skip-tls-verify=${value}`,
    (value: string) => `${ENV}\n${SKIP}=${value}`,
    (value: string) => `export ${SKIP}=true ${ENV}\nexport ${SKIP}="${value}"`,
    (value: string) => `$env:${SKIP} = "${value}"\n${CTL}`,
    (value: string) => `set ${SKIP}=${value}\n${CTL}`,
    (value: string) => `Environment=${ENV} ${SKIP}=${value}`,
    (value: string) => `ETCDCTL_ENDPOINTS: ${A}\n${SKIP}: "${value}"`,
    (value: string) => podEnv(`- name: ${SKIP}\n  value: ${value}`),
    (value: string) => JSON.stringify({ ETCDCTL_ENDPOINTS: A, [SKIP]: value }),
  ];
  const inEachForm = (values: string, expected: Partial<Pasted>) =>
    values.split(' ').flatMap((value) => forms.map((form): Case => [form(value), expected]));
  const unclear: Partial<Pasted> = { skipVerify: false, unreadable: ['skipVerify'] };
  table([
    ...inEachForm('1 t T TRUE true True', { skipVerify: true }),
    ...inEachForm('0 f F FALSE false False', { skipVerify: false }),
    ...inEachForm('no yes tRue $X', unclear),
    [`${CTL} --insecure-skip-tls-verify get a`, { skipVerify: true }],
    [`${CTL} --insecure-skip-tls-verify false`, unclear],
    [`export ${ENV}\nif [ "$DEV" ]; then export ${SKIP}=true; fi`, unclear],
    [`export ${ENV}\n[ -n "$DEV" ] && export ${SKIP}=true`, unclear],
    [`curl -sk ${A}`, { skipVerify: true }],
    [`curl --insecure --no-insecure ${A}`, { skipVerify: false }],
  ]);
});

describe('certificates', () =>
  table([
    ...[
      `curl --cacert /ca -E /c --key /k ${A}`,
      `ETCD_ENDPOINTS=${A}\nETCD_CA_CERT_FILE=/ca\nETCD_CERT_FILE=/c\nETCD_KEY_FILE=/k`,
      `ExecStart=/bin/etcd --advertise-client-urls ${A} --trusted-ca-file=/ca --cert-file /c --key-file /k`,
      `name: a\nlisten-peer-urls: https://a:2380\nadvertise-client-urls: ${A}\nclient-transport-security:\n  cert-file: /c\n  key-file: /k\n  trusted-ca-file: /ca\npeer-transport-security:\n  cert-file: /peer`,
      `etcd:\n  external:\n    endpoints: ['${A}']\n    caFile: /ca\n    certFile: /c\n    keyFile: /k`,
      `datastore-endpoint: ${A}\ndatastore-cafile: /ca\ndatastore-certfile: /c\ndatastore-keyfile: /k`,
    ].map((text): Case => [text, files]),
    [
      'restapi:\n  listen: 0.0.0.0:8008\n  certfile: /rest\netcd3:\n  hosts: a:2379\n  protocol: https\n  username: ann\n  password: pw\n  cacert: /ca\n  cert: /c\n  key: /k\npostgresql:\n  connect_address: a:5432\n  authentication:\n    superuser: {username: postgres, password: x}',
      { ...ann, ...files },
    ],
    [
      `k3s server --datastore-endpoint=${A},https://b:2379 --datastore-cafile=/ca`,
      { addresses: [A, 'https://b:2379'], ca: '/ca' },
    ],
    [
      `curl -sfL https://get.k3s.io | sh -s - server --datastore-endpoint=${A} --datastore-cafile=/ca`,
      { ca: '/ca' },
    ],
    [
      `curl -k https://get.k3s.io | INSTALL_K3S_EXEC="--datastore-endpoint ${A} --datastore-cafile /ca" sh -`,
      { ca: '/ca' },
    ],
    [`curl -sfL https://get.k3s.io | K3S_DATASTORE_ENDPOINT=${A} sh -`, {}],
    ['curl -sfL https://get.k3s.io | sh -', { addresses: [] }],
    [`curl -E /c.p12:word ${A}`, { cert: '/c.p12', passphrase: 'word' }],
    [`${CTL} --cacert ~/ca.pem`, { ca: '~/ca.pem' }],
    [`${CTL} --cacert C:\\pki\\ca.pem`, { ca: 'C:\\pki\\ca.pem' }],
    [`${CTL} --cacert "C:\\my pki\\ca.pem"`, { ca: 'C:\\my pki\\ca.pem' }],
  ]));

describe('addresses', () =>
  table([
    ['etcdctl --endpoints https://[127.0.0.1]:2379', { addresses: ['https://127.0.0.1:2379'] }],
    ['https://[127.0.0.1]:2379', { addresses: ['https://127.0.0.1:2379'] }],
    [`${CTL} --endpoints b:1`, { addresses: [A, 'b:1'] }],
    [`- ${A}\n- b:1`, { addresses: [A, 'b:1'] }],
    [`["${A}", "b:1"]`, { addresses: [A, 'b:1'] }],
    [`Endpoint: ${A}`, {}],
    [`Connect to ${A}, and see https://etcd.io/docs/ for details`, {}],
    ['git clone https://ann:pw@example.com/config.git', { addresses: [] }],
    ['curl https://etcd.example.com', { addresses: ['https://etcd.example.com'] }],
    [`etcdctl --endpoints b:1 --user bob:x get a\n${CTL} get a`, { isAmbiguous: true }],
    [
      `services:\n  a:\n    command: etcd --advertise-client-urls ${A}\n  b:\n    command: etcd --advertise-client-urls b:1`,
      { addresses: [A, 'b:1'] },
    ],
    ['restapi:\n  listen: 0.0.0.0:8008\npostgresql:\n  listen: a:5432', { addresses: [] }],
  ]));

it.each([
  `A='sh -c "$A"'; sh -c "$A"`,
  `A=x;${'A=$A$A;'.repeat(60)}etcdctl --key $A`,
  'a: &a\n  b: *a',
  `a: ${'['.repeat(200)}`,
])('terminates on recursive expansion and deep nesting (%#)', (text) => {
  expect(readPasted(text).addresses).toEqual([]);
});

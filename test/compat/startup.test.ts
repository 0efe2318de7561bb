/** Starts our node and etcd 3.7 from the same flags, variables and configuration files, and compares the results. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import type { Command } from '#remote/testing/server.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { etcdctl, url } from '../support/tools.ts';
import { OUR_NODE, READY, Workplace } from './support/started.ts';

const ETCD = builtEtcd('3.7.4');

/** CLIENT, PEER and METRICS stand for addresses on 127.0.0.1. */
interface Setup {
  flags?: string;
  env?: string;
  /** Follows FILE. */
  yaml?: string;
  encoding?: 'utf16le';
  isRejected?: true;
}

const FLAGS = `--name a --data-dir data --listen-client-urls http://CLIENT --advertise-client-urls http://CLIENT
  --listen-peer-urls http://PEER --initial-advertise-peer-urls http://PEER`;
const FILE = `data-dir: data
listen-client-urls: http://CLIENT
advertise-client-urls: http://CLIENT
listen-peer-urls: http://PEER
initial-advertise-peer-urls: http://PEER
enable-grpc-gateway: true
heartbeat-interval: 10
election-timeout: 100
`;

const SETUPS: Record<string, Setup> = {
  'a Helm chart': {
    env: `ETCD_NAME=etcd-0 ETCD_DATA_DIR=data ETCD_LISTEN_CLIENT_URLS=http://CLIENT ETCD_LISTEN_PEER_URLS=http://PEER
      ETCD_ADVERTISE_CLIENT_URLS=http://CLIENT ETCD_INITIAL_ADVERTISE_PEER_URLS=http://PEER ETCD_ON_K8S=yes
      ETCD_START_FROM_SNAPSHOT=no ETCD_ROOT_PASSWORD=x ETCD_CLUSTER_DOMAIN=x ETCD_VERSION=3.7.4 ETCD_SERVICE_HOST=127.0.0.1
      ETCD_PORT=tcp://CLIENT ETCD_VERIFY=all ETCD_DEBUG=true ETCD_PROXY=on ETCD_LOG_LEVEL=INFO ETCD_AUTO_TLS=false
      ETCD_AUTO_COMPACTION_RETENTION=720 ETCD_QUOTA_BACKEND_BYTES=8_000_000_000 ETCD_TRUSTED_CA_FILE=`,
  },
  'kubeadm and a test harness': {
    flags: `${FLAGS} --initial-cluster=a=http://PEER --feature-gates=InitialCorruptCheck=true --snapshot-count=0
      --listen-metrics-urls=http://METRICS --watch-progress-notify-interval=5s --wal-dir=wal --unsafe-no-fsync
      -auto-compaction-mode=revision -auto-compaction-retention=1000 --compaction-batch-limit=0 --metrics=extensive
      --log-outputs=default --corrupt-check-time=1000h --cors=* --max-txn-ops=0x100 --test.outputdir=x`,
  },
  'a repeated URL': {
    flags: `${FLAGS} --listen-client-urls http://CLIENT,http://CLIENT`,
  },
  "etcd's groups, with empty and foreign settings": {
    yaml: `name: 'b'
wal-dir:
initial-cluster:
discovery:
proxy: 'off'
cors:
cipher-suites: []
log-outputs: [stderr]
self-signed-cert-validity: 0
watch-progress-notify-interval: 600000000000
socket-options: {reuse-address: true, reuse-port: false}
discovery-config: {token: '', client: {dial-timeout: 2000000000}}
client-transport-security: {cert-file: null, client-cert-auth: false, crl: x}
peer-transport-security: {allowed-cn: [], skip-client-san-verification: yes}
ansible: {managed: [true, {by: me}]}
`,
  },
  'YAML 1.1 scalars': {
    yaml: 'name: c\nmax-txn-ops: 0200\npre-vote: no\nquota-backend-bytes: 8_589_934_592\n',
  },
  "Helm's numbers": { yaml: 'name: !!binary Yg==\nquota-backend-bytes: 4.294967296e+09\n' },
  'repeated keys and documents': {
    yaml: 'name: x\nname: 1:30\nQuota-Backend-Bytes: 0x10000000\n---\n',
  },
  'anchors and tags': {
    yaml: 'name: x\nbase: &b {name: !!str 1.50}\n<<: [*b, {name: z, quota-backend-bytes: 300000000}]\n',
  },
  'UTF-16': { yaml: 'name: >-\r\n  näme\r\n', encoding: 'utf16le' },
  'a wrong type in the file': { yaml: 'pre-vote: maybe\n', isRejected: true },
  'a tab in the file': { yaml: 'socket-options:\n\treuse-port: true\n', isRejected: true },
  'a flag together with its variable': { flags: FLAGS, env: 'ETCD_NAME=a', isRejected: true },
  'a flag together with its empty variable': { flags: FLAGS, env: 'ETCD_NAME=', isRejected: true },
  'an unknown flag': { flags: `${FLAGS} --no-such-flag`, isRejected: true },
  'https without a certificate': {
    flags: `${FLAGS} --listen-metrics-urls https://METRICS`,
    isRejected: true,
  },
};

/** Returns the member's name and quota, or "rejected" if the process exits. */
async function outcomeOf(command: Command, setup: Setup): Promise<object | 'rejected'> {
  const [CLIENT, PEER, METRICS] = (await freePorts(3)) as [number, number, number];
  const ports: Record<string, number> = { CLIENT, PEER, METRICS };
  const filled = (text: string): string =>
    text.replace(/(?<=\/\/)[A-Z]+/g, (name) => `127.0.0.1:${ports[name]}`);
  const workplace = new Workplace();
  let flags = `${filled(setup.flags ?? '')} --heartbeat-interval 10 --election-timeout 100`;
  if (setup.yaml !== undefined) {
    const text = (setup.encoding ? '\ufeff' : '') + filled(FILE + setup.yaml);
    writeFileSync(join(workplace.dir, 'etcd.yml'), text, setup.encoding ?? 'utf8');
    flags = '--config-file etcd.yml';
  }
  const variables = filled(setup.env ?? '').match(/\S+/g) ?? [];
  const server = workplace.start(['env', ...variables, ...command], flags);
  if (setup.isRejected) return (await server.exit).code === 0 ? {} : 'rejected';
  await server.waitForLog(READY);
  const { members } = await workplace.call(url(CLIENT), '/v3/cluster/member/list', {});
  const { dbSizeQuota } = await workplace.call(url(CLIENT), '/v3/maintenance/status', {});
  await server.kill();
  expect(server.stderr).not.toContain('TimeoutOverflowWarning');
  return { names: (members as { name: string }[]).map(({ name }) => name), dbSizeQuota };
}

describe.skipIf(ETCD === undefined)(
  'startup configuration is handled as by etcd 3.7',
  inFull,
  () => {
    test.each(Object.entries(SETUPS))(
      '%s gives the same member names and quota, or is rejected by both',
      async (_, setup) => {
        const expected = await outcomeOf([ETCD as string], setup);
        expect(await outcomeOf(OUR_NODE, setup)).toEqual(expected);
      },
    );
  },
);

test("--version has Raftdeck's version and then etcd's line", () => {
  const [program, ...args] = OUR_NODE;
  const { stdout } = spawnSync(program, [...args, '--version'], { encoding: 'utf8' });
  expect(stdout).toMatch(/^\d+\.\d+\.\d+\netcd Version: 3\.7\.\d+\n$/);
});

test.runIf(has('etcdctl'))(
  'the process exits after it has stopped, even if something keeps the event loop alive',
  async () => {
    const [client, peer] = (await freePorts(2)).map(url) as [string, string];
    const [program, ...args] = OUR_NODE;
    const server = new Workplace().start(
      [program, '--import', 'data:text/javascript,setInterval(()=>{},1e6)', ...args],
      `--listen-client-urls ${client} --listen-peer-urls ${peer}`,
    );
    await server.waitForLog(READY);
    expect(etcdctl([client], 'lease', 'grant', String(30 * 86_400)).code).toBe(0);
    const { code, stderr } = await server.kill('SIGTERM');
    expect(code).toBe(0);
    expect(stderr).not.toContain('TimeoutOverflowWarning');
  },
);

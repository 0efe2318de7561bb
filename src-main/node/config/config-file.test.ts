import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadConfig } from './load.ts';
import { configFileOf } from './settings.ts';

const dir = mkdtempSync(join(tmpdir(), 'raftdeck-'));
afterAll(() => rmSync(dir, { recursive: true }));

const load = (path: string) => loadConfig(['--name=ignored', '--config-file', path], {});

function file(text: string | Buffer): string {
  const path = join(dir, 'etcd.conf.yml');
  writeFileSync(path, text);
  return path;
}

test('reads an etcd config file with empty settings and nested groups', async () => {
  const path = file(`
# This is the configuration file for the etcd server.
name: 'n1'
data-dir: /var/lib/n1
wal-dir:
snapshot-count: 5000
listen-client-urls: http://127.0.0.1:12379,http://127.0.0.1:12380
discovery:
discovery-fallback: 'proxy'
proxy: 'off'
force-new-cluster: false
strict-reconfig-check: false
enable-pprof: true
auto-compaction-retention: "1"
watch-progress-notify-interval: 600000000000
log-outputs: [stderr]
client-transport-security:
  cert-file:
  client-cert-auth: false
  allowed-hostname: a.example
peer-transport-security:
  trusted-ca-file: ca.pem
  auto-tls: false
  allowed-cn: member
`);
  expect(await load(path)).toMatchObject({
    name: 'n1',
    dataDir: '/var/lib/n1',
    snapshotCount: 5_000,
    strictReconfigCheck: false,
    listenClientUrls: ['http://127.0.0.1:12379', 'http://127.0.0.1:12380'],
    autoCompaction: { mode: 'periodic', retention: 3_600_000 },
    watchProgressIntervalMs: 600_000,
    logOutputs: ['stderr'],
    clientTls: { allowedHostnames: ['a.example'] },
    peerTls: { trustedCa: { flag: '--peer-trusted-ca-file' }, allowedCommonNames: ['member'] },
    idleFlags: { [`enable-pprof (${path}, line 13)`]: 'profiling and tracing are not supported' },
  });
});

const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');

test.each<[string | Buffer, object]>([
  ['', { name: 'default' }],
  ['strict-reconfig-check: no\npre-vote: Off', { strictReconfigCheck: false, preVote: false }],
  ['quota-backend-bytes: 8_589_934_592', { quotaBackendBytes: 2 ** 33 }],
  ['quota-backend-bytes: 8.589934592e+09', { quotaBackendBytes: 2 ** 33 }],
  ['max-txn-ops: 0x100\nmax-learners: 010', { maxTxnOps: 256, maxLearners: 8 }],
  ['name: no\ninitial-cluster-token: 0_1', { name: 'no', initialClusterToken: '0_1' }],
  [
    'name: 1:30\ninitial-cluster-token: 2024-01-01',
    { name: '1:30', initialClusterToken: '2024-01-01' },
  ],
  ['name: a\nname: b\nName: c\nMAX-TXN-OPS: 5', { name: 'b', maxTxnOps: 5 }],
  ['name: a\n---\nname: [', { name: 'a' }],
  ['\ufeffname: é\r\n', { name: 'é' }],
  [utf16('name: é\r\n'), { name: 'é' }],
  [utf16('name: é').swap16(), { name: 'é' }],
  ['x: &x {name: a, max-txn-ops: 5}\n<<: *x\nname: b', { name: 'b', maxTxnOps: 5 }],
  ['socket-options:\n  reuse-address: true', { unrecognized: [] }],
  [
    'client-transport-security: {allowed-cn: [a, b], name: c}',
    { name: 'default', clientTls: { allowedCommonNames: ['a', 'b'] } },
  ],
  ['snapshot-cuont: 5', { unrecognized: [{ hint: 'Did you mean snapshot-count?' }] }],
])('reads %j', async (text, expected) => {
  expect(await load(file(text))).toMatchObject(expected);
});

test.each([
  ['just words', 'must contain settings of the form'],
  ['name: a\n\tdata-dir: b', 'line 2 is not valid YAML'],
  ['&a {<<: *a}', 'line 1 merges a map into itself'],
  ['\nname: *b', 'line 2 uses the unknown anchor *b'],
  ['\npre-vote: maybe', 'pre-vote (FILE, line 2) "maybe": it must be true or false'],
  ['name: {a: b}', 'name (FILE, line 1) must be a value'],
  ['socket-options: on', 'socket-options (FILE, line 1) must be a group'],
  ['discovery-config:\n  token: t', 'discovery-config.token (FILE, line 2) is not supported'],
  [
    'peer-transport-security:\n  cert-file: a',
    'peer-transport-security.cert-file (FILE, line 2) and peer-transport-security.key-file must',
  ],
])('rejects %j and reports the location', async (text, message) => {
  const path = file(text);
  await expect(load(path)).rejects.toThrow(message.replace('FILE', path));
});

test.each([
  ['client-cert-auth: true', 'client-cert-auth, indented under client-'],
  ['client-crl-file: a', 'crl-file, indented under client-'],
  ['peer-client-cert-auth: true', 'client-cert-auth, indented under peer-'],
  ['peer-cert-allowed-cn: a', 'allowed-cn, indented under peer-'],
])('rejects %j at the top level, and names its place', async (text, place) => {
  await expect(load(file(text))).rejects.toMatchObject({ hint: expect.stringContaining(place) });
});

test('rejects a missing file', async () => {
  await expect(load('/nowhere')).rejects.toThrow('--config-file /nowhere: ENOENT');
});

test('takes the config file path from --config-file or ETCD_CONFIG_FILE', () => {
  const env = { ETCD_CONFIG_FILE: 'b' };
  expect(configFileOf(['--name', 'x', '--config-file', 'a'], env)).toBe('a');
  expect(configFileOf(['-config-file=a'], env)).toBe('a');
  expect(configFileOf(['--name', 'x'], env)).toBe('b');
  expect(configFileOf(['--version'], env)).toBeUndefined();
  expect(configFileOf(['--name', 'x'], {})).toBeUndefined();
});

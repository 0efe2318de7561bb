import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseNodeFlags } from '../config.ts';
import { configFileOf, flagsInFile } from './config-file.ts';

const dir = mkdtempSync(join(tmpdir(), 'raftdeck-'));
afterAll(() => rmSync(dir, { recursive: true }));

function file(text: string): string {
  const path = join(dir, 'etcd.conf.yml');
  writeFileSync(path, text);
  return path;
}

test("etcd's file of settings, with what it leaves open and in its groups", async () => {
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
  expect(parseNodeFlags(await flagsInFile(path))).toMatchObject({
    ...{ name: 'n1', dataDir: '/var/lib/n1', snapshotCount: 5_000, strictReconfigCheck: false },
    listenClientUrls: ['http://127.0.0.1:12379', 'http://127.0.0.1:12380'],
    autoCompaction: { mode: 'periodic', retention: 3_600_000 },
    ...{ watchProgressIntervalMs: 600_000, logOutputs: ['stderr'] },
    clientTls: { allowedHostnames: ['a.example'] },
    peerTls: { trustedCa: { flag: '--peer-trusted-ca-file' }, allowedCommonNames: ['member'] },
    idleFlags: { '--enable-pprof': 'profiling and tracing are not supported' },
  });
});

test('what is no such file, or has a setting that there is not, is refused by name', async () => {
  await expect(flagsInFile('/nowhere')).rejects.toThrow('--config-file /nowhere: ENOENT');
  await expect(flagsInFile(file('just words'))).rejects.toThrow('the file contains no settings');
  const flags = await flagsInFile(file('snapshot-cuont: 5'));
  expect(() => parseNodeFlags(flags)).toThrow('unknown flag --snapshot-cuont');
});

test('the file comes from a flag or its variable', () => {
  const env = { ETCD_CONFIG_FILE: 'b' };
  expect(configFileOf(['--name', 'x', '--config-file', 'a'], env)).toBe('a');
  expect(configFileOf(['-config-file=a'], env)).toBe('a');
  expect(configFileOf(['--name', 'x'], env)).toBe('b');
  expect(configFileOf(['--name', 'x'], {})).toBeUndefined();
});

test('rejects a repeated setting and names its line', async () => {
  const path = file('name: a\nclient-transport-security:\n  cert-file: b\n  cert-file: c\n');
  await expect(flagsInFile(path)).rejects.toThrow('Map keys must be unique at line 4');
});

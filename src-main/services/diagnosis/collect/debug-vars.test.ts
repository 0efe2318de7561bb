import { expect, it } from 'vitest';
import { parseDebugVars } from './debug-vars.ts';

const flagsOf = (flags: string[]) =>
  parseDebugVars(JSON.stringify({ cmdline: ['etcd', ...flags] })).flags;

it.each([
  [['--auto-compaction-retention=1h'], true],
  [['-auto-compaction-retention', '1000'], true],
  [['--auto-compaction-retention=0', '--name=a'], false],
  [['--auto-compaction-retention', '0s'], false],
  [['--auto-compaction-mode=periodic'], false],
])('finds automatic compaction in %j: %s', (flags, expected) => {
  expect(flagsOf(flags)?.hasAutoCompaction).toBe(expected);
});

it.each([
  [['--peer-client-cert-file', 'client.crt'], true],
  [['--peer-client-cert-file=', '--peer-client-cert-auth'], undefined],
])('finds a separate certificate for the connections to peers in %j: %s', (flags, expected) => {
  expect(flagsOf(flags)?.hasPeerClientCertificate).toBe(expected);
});

it.each([
  [['--force-new-cluster'], true],
  [['-force-new-cluster', '--name', 'a'], true],
  [['--force-new-cluster=True'], true],
  [['--force-new-cluster=false'], false],
  [['--force-new-cluster', '--force-new-cluster=0'], false],
  [['--force-new-cluster-bump-amount=5'], false],
  [['--force-new-cluster', '--config-file', 'etcd.yaml'], false],
])('finds a forced start in %j: %s', (flags, expected) => {
  expect(flagsOf(flags)?.isForced).toBe(expected);
});

it('keeps no other value of a command line, because it can be a secret', () => {
  const flags = flagsOf([
    '--token',
    'planted-secret',
    '--listen-peer-urls',
    'http://a:1,http://b:2',
  ]);
  expect(flags?.listenPeerUrls).toEqual(['http://a:1', 'http://b:2']);
  expect(JSON.stringify(flags)).not.toContain('planted-secret');
});

it("reads the followers' progress only from a leader", () => {
  const of = (progress: object) =>
    parseDebugVars(JSON.stringify({ 'raft.status': { commit: 9, progress } })).replication;
  expect(of({ a: { match: 9 }, b: { match: 4 } })).toEqual({
    commitIndex: 9,
    matchIndexes: { a: 9, b: 4 },
  });
  expect(of({})).toBeNull();
});

it('rejects the variables of another member behind the same address', () => {
  const status = { id: 'b2', commit: 1, progress: {} };
  const text = JSON.stringify({ cmdline: ['etcd', '--force-new-cluster'], 'raft.status': status });
  expect(() => parseDebugVars(text, 'a1')).toThrow('member b2 responded');
  expect(parseDebugVars(text, 'b2').flags?.isForced).toBe(true);
});

it.each([
  [['/bin/etcd', '-enable-v2=false', '--config-file', 'etcd.yaml'], ['enable-v2']],
  [['etcd', '--logger', 'capnslog', '--v2-deprecation=write-only'], ['logger=capnslog']],
  [['/opt/etcd/k3s', 'server', '--debug'], undefined],
])('finds the removed flags in %j', (cmdline, expected) => {
  expect(parseDebugVars(JSON.stringify({ cmdline })).flags?.removedFlags).toEqual(expected);
});

/** Runs the copied commands in real shells against a real etcd. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { findProgram } from '#test/support/programs/find.ts';
import { utf8Encode as bytes } from '../bytes.ts';
import type { KeyAction } from './actions.ts';
import { toEtcdctl } from './etcdctl.ts';

describe.skipIf(!hasEtcd)('a copied etcdctl command', () => {
  let etcd: TestMember;
  const env = { ...process.env, ETCDCTL_API: '3' };
  const command = (action: KeyAction) => {
    const text = toEtcdctl(action, { endpoints: [etcd.clientUrl] })('bash');
    if (text === null) throw new Error('etcdctl cannot do it');
    return text;
  };
  const put = (key: Uint8Array, value: Uint8Array) =>
    execFileSync('bash', ['-c', command({ kind: 'put', key, value })], { env });
  /** Returns the output of a copied watch command, up to the value `end`. */
  const watch = async (action: Omit<Extract<KeyAction, { kind: 'watch' }>, 'kind'>) => {
    const script = command({ kind: 'watch', startRevision: 1, ...action });
    // Uses a separate process group, as a terminal does, so that the entire pipeline can be killed.
    const shell = spawn('bash', ['-c', script], { env, detached: true });
    let printed = '';
    try {
      for await (const chunk of shell.stdout) {
        printed += String(chunk);
        if (printed.endsWith('end\n')) break;
      }
    } finally {
      const exit = shell.exitCode === null ? once(shell, 'exit') : null;
      process.kill(-(shell.pid as number), 'SIGKILL');
      await exit;
    }
    return printed;
  };

  beforeAll(async () => {
    etcd = await startMember('etcd');
    for (const name of ['a\0b', 'a c', '-d', 'z']) put(bytes(name), bytes('end'));
  });
  afterAll(() => etcd?.dispose());

  it('reads a key that contains a zero byte at a past revision', () => {
    const key = bytes('past\0\n"key"');
    put(key, bytes('old'));
    const json = execFileSync('etcdctl', ['--endpoints', etcd.clientUrl, '-w', 'json', 'get', 'z']);
    const { header } = JSON.parse(String(json)) as { header: { revision: number } };
    put(key, bytes('new'));
    const read = command({ kind: 'get', key, revision: header.revision });
    expect(String(execFileSync('bash', ['-c', read], { env }))).toContain('past\0\n"key"\nold\n');
  });

  describe.each(['bash', 'zsh', 'powershell'] as const)('from %s', (shell) => {
    const program = findProgram(shell) ?? '';
    it.skipIf(program === '')('writes any bytes', inFull, () => {
      const name = `/${shell}/it's "so" \`date\` $(date) !! \\`;
      const values = [bytes('{"a": "b c\\\\"}'), Uint8Array.from({ length: 256 }, (_, i) => i)];
      for (const value of values) {
        const action = { kind: 'put' as const, key: bytes(name), value };
        const written = toEtcdctl(action, { endpoints: [etcd.clientUrl] })(shell) ?? '';
        expect(String(execFileSync(program, ['-c', written], { env }))).toContain('OK');
        const args = ['--endpoints', etcd.clientUrl, 'get', '-w', 'json', name];
        const { kvs } = JSON.parse(String(execFileSync('etcdctl', args))) as {
          kvs: { value: string }[];
        };
        expect(kvs[0]?.value).toBe(Buffer.from(value).toString('base64'));
      }
    });
  });

  it('reads ranges whose start or end contains a zero byte', () => {
    const read = (key: string, rangeEnd: Uint8Array) =>
      String(
        execFileSync('bash', ['-c', command({ kind: 'get', key: bytes(key), rangeEnd })], { env }),
      );
    expect(read('a\0', bytes('a c'))).toContain('a\0b\nend\n');
    expect(read('y', Uint8Array.of(0))).toContain('z\nend\n');
  });

  it.each([
    ['a zero byte', { key: bytes('a\0'), prefix: true }, 'a\0b'],
    ['a blank', { key: bytes('a c') }, 'a c'],
    ['a dash', { key: bytes('-d') }, '-d'],
    ['a range', { key: bytes('a\x01'), rangeEnd: bytes('b') }, 'a c'],
    ['a range to the end', { key: bytes('y'), rangeEnd: Uint8Array.of(0) }, 'z'],
  ])('watches %s', async (_, action, name) => {
    expect(await watch(action)).toBe(`PUT\n${name}\nend\n`);
  });
});

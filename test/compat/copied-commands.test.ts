import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Cluster } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { deleteIf, type KeyAction, putIf } from '#lib/code/actions.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { ROOT } from '../support/tools.ts';
import { raftdeckWanted } from './support/compat.ts';

/** All byte values. The samples add text that is special to shells, Go or JavaScript. */
const EVERY_BYTE = Uint8Array.from({ length: 256 }, (_, i) => i);
const bytes = (text: string) => new TextEncoder().encode(text);
const SAMPLES: [string, Uint8Array][] = [
  ['plain', bytes('plain')],
  ['quotes', bytes(`it's "so" \`date\` $(date) $HOME !! \\ \\n`)],
  ['lines', bytes('a\r\nb\n\n\tc\n')],
  ['EOF', bytes('x\nEOF\ny')],
  ['a dash', bytes('--flag')],
  ['empty', bytes('')],
  ['non-ASCII text', bytes('键 🙂 \u2028')],
  ['every byte', EVERY_BYTE],
];

/** A copied command has the same effect on the cluster as the action in the app. */
describe.runIf(raftdeckWanted && has('etcdctl'))('copied commands', inFull, () => {
  let cluster: Cluster;
  let dir: string;
  const shell = (action: KeyAction) => {
    const command = toEtcdctl(action, { endpoints: cluster.endpoints })('bash');
    if (command === null) throw new Error('etcdctl has no word for it');
    return execFileSync('bash', ['-c', command], { env: { ...process.env, ETCDCTL_API: '3' } });
  };
  const program = (action: KeyAction) => {
    const file = join(dir, 'program.mts');
    writeFileSync(file, toTypeScript(action, { endpoints: cluster.endpoints }));
    return execFileSync(process.execPath, [file]).toString();
  };
  /** Reads a value from etcdctl's JSON output, which is base64-encoded. */
  const stored = (key: Uint8Array): Uint8Array | null => {
    const args = ['--endpoints', cluster.endpoints.join(','), 'get', '-w', 'json', '--prefix', '/'];
    const { kvs = [] } = JSON.parse(execFileSync('etcdctl', args).toString()) as {
      kvs?: { key: string; value?: string }[];
    };
    const wantedKey = Buffer.from(key).toString('base64');
    const found = kvs.find((kv) => kv.key === wantedKey);
    return found === undefined ? null : new Uint8Array(Buffer.from(found.value ?? '', 'base64'));
  };
  beforeAll(async () => {
    // The folder is inside the project, so that the script can resolve its package.
    dir = mkdtempSync(join(ROOT, 'dist', 'copied-'));
    cluster = await startCluster({ nodes: 3 });
  });
  afterAll(async () => {
    rmSync(dir, { recursive: true, force: true });
    await cluster?.stop();
  });

  it.each(SAMPLES)('the etcdctl commands write and delete the exact bytes: %s', (_, sample) => {
    const key = Uint8Array.from([...bytes('/shell/'), ...sample]);
    shell({ kind: 'put', key, value: sample });
    expect(stored(key)).toEqual(sample);
    const changed = Uint8Array.from([...sample, 0x21]);
    shell(putIf(key, changed, 1));
    expect(stored(key)).toEqual(sample);
    shell({ kind: 'delete', key });
    expect(stored(key)).toBeNull();
    shell(putIf(key, changed, 0));
    expect(stored(key)).toEqual(changed);
    shell(deleteIf(key, 1));
    expect(stored(key)).toEqual(changed);
  });

  it('the TypeScript program writes and deletes the exact bytes', () => {
    const key = Uint8Array.from([...bytes('/program/'), ...EVERY_BYTE]);
    for (const sample of [EVERY_BYTE, bytes('')]) {
      expect(program(putIf(key, sample, 0))).toBe('true\n');
      expect(stored(key)).toEqual(sample);
      expect(program({ kind: 'delete', key })).toBe('1\n');
    }
  });

  it('the command and the program read at a past revision', () => {
    const key = bytes('/read');
    shell({ kind: 'put', key, value: bytes('old') });
    const { header } = JSON.parse(
      execFileSync('etcdctl', [
        ...['--endpoints', cluster.endpoints.join(','), '-w', 'json', 'put', '/read', 'new'],
      ]).toString(),
    ) as { header: { revision: number } };
    const action: KeyAction = { kind: 'get', key, revision: header.revision - 1 };
    expect(shell(action).toString()).toBe('/read\nold\n');
    expect(program(action)).toContain('6f 6c 64');
  });
});

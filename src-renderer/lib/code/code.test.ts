import { describe, expect, it } from 'vitest';
import { utf8Encode } from '../bytes.ts';
import { deleteIf, type KeyAction, putIf } from './actions.ts';
import { toEtcdctl } from './etcdctl.ts';
import { readsInShell } from './reads.ts';
import { toTypeScript } from './typescript.ts';

const key = utf8Encode('/config/a');
const ENDPOINTS = ['http://127.0.0.1:2379', 'https://b:2379'];
const HEAD = 'etcdctl --endpoints=127.0.0.1:2379,https://b:2379';

const inBash = (action: KeyAction, endpoints: string[]) => toEtcdctl(action, { endpoints })('bash');

describe('toEtcdctl', () => {
  it('generates get, put, del and watch commands', () => {
    expect(inBash({ kind: 'get', key, revision: 5 }, ENDPOINTS)).toBe(
      `${HEAD} get --rev=5 /config/a`,
    );
    expect(inBash({ kind: 'put', key, value: utf8Encode("it's"), lease: '1f' }, ENDPOINTS)).toBe(
      `${HEAD} put --lease=000000000000001f /config/a 'it'\\''s'`,
    );
    expect(inBash({ kind: 'delete', key: utf8Encode('-x'), prefix: true }, ENDPOINTS)).toBe(
      `${HEAD} del --prefix -- -x`,
    );
    expect(inBash({ kind: 'watch', key, startRevision: 9 }, ENDPOINTS)).toBe(
      `${HEAD} watch --rev=9 /config/a`,
    );
  });

  it('generates a transaction for a write that is conditional on a revision', () => {
    expect(inBash(putIf(key, utf8Encode('a\n"b"'), 7, { ignoreLease: true }), ENDPOINTS)).toBe(
      `printf '%s\\n' 'mod("/config/a") = "7"' '' 'put --ignore-lease "/config/a" "a\\n\\"b\\""' '' '' | ${HEAD} txn`,
    );
    expect(inBash(deleteIf(key, 7), ENDPOINTS)).toContain('del "/config/a"');
  });

  it('uses standard input for bytes that an argument cannot hold', () => {
    const value = Uint8Array.of(0, 255, 10);
    expect(inBash({ kind: 'put', key, value }, ENDPOINTS)).toBe(
      `printf '%s\\n' '' 'put "/config/a" "\\x00\\xff\\n"' '' '' | ${HEAD} txn`,
    );
    const long = new Uint8Array(200_000).fill(0x61);
    expect(inBash({ kind: 'put', key, value: long }, ENDPOINTS)).toContain(' txn');
    expect(inBash({ kind: 'watch', key: value }, ENDPOINTS)).toContain(' watch -i');
    const dash = Uint8Array.of(0x2d, 0);
    expect(inBash({ kind: 'watch', key: dash }, ENDPOINTS)).toBeNull();
  });
});

it('readsInShell generates one read per marked range or key, also for names with a zero byte', () => {
  const zero = Uint8Array.of(0x61, 0);
  const ranges = [{ prefix: key }, { prefix: zero, rangeEnd: utf8Encode('b') }];
  const reads = readsInShell({ kind: 'several', ranges, keys: [key] }, { endpoints: ENDPOINTS });
  expect(reads('bash')?.split('\n')).toEqual([
    `${HEAD} get --prefix /config/a`,
    `printf '%s\\n' '' 'get "a\\x00" "b"' '' '' | ${HEAD} txn`,
    `${HEAD} get /config/a`,
  ]);
});

describe('toTypeScript', () => {
  it('generates a standalone program', () => {
    expect(toTypeScript({ kind: 'get', key }, { endpoints: ['127.0.0.1:2379'] })).toBe(
      [
        "import { Etcd3 } from 'etcd3';",
        '',
        "const client = new Etcd3({ hosts: ['http://127.0.0.1:2379'] });",
        "const value = await client.get('/config/a').buffer();",
        'console.log(value);',
        'client.close();',
        '',
      ].join('\n'),
    );
  });

  it('keeps every byte of keys and values', () => {
    const text = toTypeScript(putIf(Uint8Array.of(255, 0), utf8Encode('it\'s "so"\n\\'), 3), {
      endpoints: [],
    });
    expect(text).toContain("client.if(Buffer.from('/wA=', 'base64'), 'Mod', '==', 3)");
    expect(text).toContain(`.value('it\\'s "so"\\n\\\\')`);
  });

  it('converts lease IDs to decimal, as the etcd3 package expects', () => {
    const text = toTypeScript({ kind: 'put', key, value: key, lease: '1f' }, { endpoints: [] });
    expect(text).toContain(".lease('31')");
  });
});

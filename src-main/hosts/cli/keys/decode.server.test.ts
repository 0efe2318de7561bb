/** Tests `--decode`, `--one-level` and the file names of `keys export` against a real etcd. */
import { createCipheriv } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { exportKeys } from '#services/keys/bulk/key-export.ts';
import { envelope, field } from '#services/kubernetes-codec/testing/protobuf.ts';
import { storedObject } from '#services/kubernetes-codec/testing/stored-objects.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { type CommandResult, runInProcess } from '../testing/in-process.ts';

const WEB = storedObject('/registry/deployments/shop/web');
const SECRET = '/registry/secrets/shop/db';
const LOCKED = '/registry/secrets/shop/locked';
const AES_KEY = Buffer.alloc(32, 1);
const base64 = (text: string): string => Buffer.from(text).toString('base64');

function secret(password: string): Buffer {
  const data = field(2, field(1, 'password'), field(2, password));
  return envelope('v1', 'Secret', field(1, field(1, 'db')), data);
}

function encrypt(plain: Buffer): Buffer {
  const iv = Buffer.alloc(16);
  const cipher = createCipheriv('aes-256-cbc', AES_KEY, iv);
  return Buffer.concat([
    Buffer.from('k8s:enc:aescbc:v1:k1:'),
    iv,
    cipher.update(plain),
    cipher.final(),
  ]);
}

describe('raftdeck keys', () => {
  let dir: string;
  let member: TestMember;
  let etcd: EtcdConnection;
  const put = (key: string, value: Buffer) => etcd.put({ key: Buffer.from(key), value });
  const keys = (verb: string, ...args: string[]): Promise<CommandResult> =>
    runInProcess([
      'keys',
      verb,
      '--data-dir',
      join(dir, 'data'),
      '--endpoints',
      member.address,
      ...args,
    ]);
  const stdout = async (verb: string, ...args: string[]) => (await keys(verb, ...args)).stdout;

  function file(name: string, content: string): string {
    writeFileSync(join(dir, name), content);
    return join(dir, name);
  }

  function encryptionConfig(key: Buffer): string[] {
    const providers = [{ aescbc: { keys: [{ name: 'k1', secret: key.toString('base64') }] } }];
    const text = JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ providers }] });
    return ['--encryption-config', file('encryption.json', text)];
  }

  beforeAll(async () => {
    dir = tempDir();
    member = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([member.clientUrl]);
    await put(WEB.key, WEB.value);
    await put(SECRET, secret('first'));
    await put(SECRET, secret('second'));
    await put(LOCKED, encrypt(secret('third')));
    await put('/registry/health', Buffer.from('ok'));
    await put('/orders/1', field(1, 'tea'));
  });
  afterAll(async () => {
    etcd?.dispose();
    await member?.dispose();
    removeDir(dir);
  });

  it('prints an object with its mod revision, and managedFields only on request', async () => {
    const metadata = { ...(WEB.object.metadata as object), resourceVersion: '2' };
    const json = await stdout('get', WEB.key, '--decode', 'json', '--show-managed-fields');
    expect(JSON.parse(json)).toEqual({ ...WEB.object, metadata });
    const yaml = await stdout('get', WEB.key, '--decode', 'yaml');
    expect(parse(yaml)).toEqual({
      ...WEB.object,
      metadata: { ...metadata, managedFields: undefined },
    });
    expect(await stdout('get', '/registry/health', '--decode', 'yaml')).toBe('ok\n');
  });

  it('masks a Secret in get, history and search until it is revealed', async () => {
    const masked = await keys('get', SECRET, '--decode', 'yaml', '--json');
    expect(JSON.parse(masked.stdout)).toMatchObject({ isMasked: true, modRevision: 4 });
    expect(masked.stdout).not.toMatch(new RegExp(`second|${base64('second')}|"value`));
    expect(masked.stderr).toContain('--reveal');
    const passwords = async (...flags: string[]) =>
      parseAllDocuments(await stdout('history', SECRET, ...flags)).map(
        (one) => one.toJS().data.password,
      );
    expect(String(await passwords('--decode', 'yaml'))).toMatch(
      /^(<masked \w+>),(?!\1)<masked \w+>$/,
    );
    expect(await passwords('--reveal')).toEqual([base64('second'), base64('first')]);
    expect((await keys('search', base64('second'), '--decode', 'yaml')).code).toBe(1);
    expect(await stdout('search', base64('second'), '--reveal')).toBe(
      `${SECRET}: password: ${base64('second')}\n`,
    );
  });

  it.each([['--values'], ['--decode=yaml']])(
    'fails a search with %s that cannot read a value',
    async (flag) => {
      const { code, stdout, stderr } = await keys('search', 'kind: Deployment', flag, '--summary');
      const [hit, last] = stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      expect([code, hit.key]).toEqual([1, WEB.key]);
      expect(last.summary).toMatchObject({
        matches: 1,
        encrypted: 1,
        masked: 1,
        isComplete: false,
      });
      expect(stderr).toContain('Encrypted values that could not be searched: 1.');
    },
  );

  it('decrypts with the right key only', async () => {
    const locked = await keys('get', LOCKED, '--decode', 'yaml');
    expect(locked).toMatchObject({ code: 1, stdout: '' });
    expect(locked.stderr).toMatch(/aescbc key "k1".*--encryption-config/s);
    const wrong = await keys('get', LOCKED, ...encryptionConfig(Buffer.alloc(32)));
    expect(wrong).toMatchObject({ code: 1, stderr: expect.stringContaining('does not decrypt') });
    const right = await stdout('get', LOCKED, '--reveal', ...encryptionConfig(AES_KEY));
    expect(parse(right).data).toEqual({ password: base64('third') });
  });

  it('decodes a protobuf message with a given schema', async () => {
    const proto = [
      '--proto',
      file('a.proto', 'syntax = "proto3"; message Order { string item = 1; }'),
    ];
    expect(await stdout('get', '/orders/1', ...proto, '--proto-type', 'Order')).toBe('item: tea\n');
    const untyped = await keys('get', '/orders/1', ...proto);
    expect(untyped).toMatchObject({ code: 2, stderr: expect.stringContaining('Order') });
  });

  it('exports decoded values as the app does, and never imports them', async () => {
    const path = join(dir, 'all.decoded.yaml');
    await keys('export', '--prefix', '/registry/', '-o', path);
    const text = readFileSync(path, 'utf8');
    expect(parse(text)).toMatchObject([
      { etcdKey: WEB.key, decoded: { spec: WEB.object.spec } },
      { etcdKey: '/registry/health', stored: 'ok' },
      { secrets: 'masked', decoded: { data: { password: expect.stringContaining('<masked') } } },
      { etcdKey: LOCKED, encryptedWith: 'aescbc:k1' },
    ]);
    const scope = { kind: 'prefix' as const, prefix: Buffer.from('/registry/') };
    let fromApp = '';
    for await (const item of exportKeys(
      etcd,
      { scope, format: 'decoded' },
      new AbortController().signal,
    )) {
      if (item.kind === 'chunk') fromApp += item.text;
    }
    expect(fromApp).toBe(text);
    const line = await stdout('export', WEB.key, '--decode', 'json');
    expect(JSON.parse(line).decoded.spec).toEqual(WEB.object.spec);
    for (const input of [path, file('one.jsonl', line)]) {
      const refused = await keys('import', input, '--skip-errors');
      expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('decoded export') });
    }
  });

  it('chooses the export format and compression from the output file name', async () => {
    for (const format of ['jsonl', 'decoded']) {
      const { stderr } = await keys('export', WEB.key, '/registry/', '--format', format);
      expect(stderr).toContain('Not found: 1 key.');
    }
    const lines = await stdout('export', '-o', '-');
    const path = join(dir, 'all.json.gz');
    await keys('export', '-o', path);
    const entries = lines
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(JSON.parse(gunzipSync(readFileSync(path)).toString())).toEqual(entries);
    expect(await stdout('import', path, '--dry-run')).toContain('5 unchanged');
    expect(JSON.parse(await stdout('export', '--prefix', '/none/', '--format', 'json'))).toEqual(
      [],
    );
  });

  it('lists one level', async () => {
    expect(await stdout('list', '/registry/', '--one-level')).toBe(
      '/registry/deployments/\n/registry/health\n/registry/secrets/\n',
    );
    const lines = (await stdout('list', '/registry/', '--one-level', '--json')).trim().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { prefix: '/registry/deployments/', keys: 1 },
      { key: '/registry/health', version: 1 },
      { prefix: '/registry/secrets/', keys: 2 },
    ]);
  });

  it('explains a compaction during an export', async () => {
    const names = Array.from({ length: 20 }, (_, i) => Buffer.from(`/registry/${i}`));
    const input = { scope: { kind: 'keys' as const, keys: names }, format: 'jsonl' as const };
    const items = exportKeys(etcd, input, new AbortController().signal);
    await items.next();
    const { header } = await put('/orders/1', field(1, 'rice'));
    await etcd.compact({ revision: header?.revision ?? 0, physical: false });
    await expect(items.next()).rejects.toThrow('compacted its history during the export');
  });

  it.each(['--values', '--decode=yaml'])(
    'search %s finds escaped text, but guesses no encoding',
    async (flag) => {
      await put('/city/python', Buffer.from(String.raw`{"city": "\u5317\u4eac"}`));
      await put('/city/gbk', Buffer.from('636974793db1b1bea9', 'hex'));
      const lines = ['/city/python: {"city": "北京"}', ''];
      expect(await stdout('search', '北京', '/city/', flag)).toBe(lines.join('\n'));
    },
  );
});

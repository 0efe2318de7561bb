/** Tests `raftdeck keys` against a real etcd that has no saved connection. */

import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { displayBytes } from '#common/escapes.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasOpenssl, openssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import * as replays from '#services/keys/revisions/replay.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { suggest } from '../suggested-command.ts';
import { type CommandResult, runInProcess } from '../testing/in-process.ts';

let dir: string;
let etcd: TestMember | undefined;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-keys-test-'));
  if (hasEtcd) etcd = await startMember('etcd');
});
afterAll(async () => {
  await etcd?.dispose();
  await rm(dir, { recursive: true, force: true });
});

function keys(verb: string, ...args: string[]): Promise<CommandResult> {
  const place = ['--data-dir', join(dir, 'data'), '--endpoints', etcd?.address ?? ''];
  return runInProcess(['keys', verb, ...place, ...args]);
}

/** Runs the command, expects success with an empty stderr, and returns stdout. */
async function result(verb: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await keys(verb, ...args);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  return stdout;
}

function jsonLines(text: string): Record<string, unknown>[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
}

describe.runIf(hasEtcd)('raftdeck keys on single keys', () => {
  it('puts, gets, lists and searches keys', async () => {
    expect(await result('put', '/r/a', 'one')).toMatch(/^Written at revision \d+\n$/);
    await result('put', '/r/b', 'two\n');
    expect(await result('get', '/r/a')).toBe('one\n');
    expect(await result('get', '/r/b', '--raw')).toBe('two\n');
    expect(await result('list', '/r/')).toBe('/r/a\n/r/b\n');
    const listed = jsonLines(await result('list', '--start', '/r/b', '--end', '/r/c', '--json'));
    expect(listed).toEqual([expect.objectContaining({ key: '/r/b', version: 1 })]);
    expect(await result('search', 'TWO', '/r/', '--values', '-i')).toBe('/r/b: two\\n\n');
    expect(await keys('search', 'three', '/r/')).toMatchObject({ code: 1, stdout: '' });
    // The temporary app instances of these commands left no files behind.
    expect(await readdir(dir)).toEqual([]);
  });

  it.each([[[]], [['--decode', 'yaml']]])(
    'searches for fields and escapes, with %j',
    async (more) => {
      await result('put', '/field/a', '{"upstream_id":"4","env":"eu"}');
      await result('put', '/field/b', '{"upstream_id":"40","code":4}');
      await result('put', '/field/c', 'x\\xe2\\x9b\\xbc\\xff', '--escapes');
      await result('put', '/field/d', 'x\\xfe', '--escapes');
      const found = async (text: string, ...flags: string[]) => {
        const { stdout } = await keys('search', text, '/field/', '--values', ...flags, ...more);
        return stdout.match(/^\/field\/\w/gm) ?? [];
      };
      expect(await found('  "upstream_id": "4",')).toEqual(['/field/a']);
      expect(await found('"env": "EU", "upstream_id": "4"', '-i')).toEqual(['/field/a']);
      expect(await found('"env": "eu" /field/b')).toEqual([]);
      expect(await found('\\x2ffield/b', '--escapes')).toEqual(['/field/b']);
      expect(await found('\\xe2\\x9b\\xbc', '--escapes')).toEqual(['/field/c']);
      expect(await found('"\\d\\d"', '--escapes', '--regex')).toEqual(['/field/b']);
      expect(await result('search', '\\xfe', '/field/', '--values', '--escapes', ...more)).toBe(
        '/field/d: x\\xfe\n',
      );
      expect(await keys('search', '\\q', '--escapes', ...more)).toMatchObject({ code: 2 });
    },
  );

  it('lists the changes that have a field', async () => {
    await result('put', '/ids/a', '{"id":4}');
    await result('put', '/ids/b', '{"id":40,"code":4}');
    const lines = jsonLines(
      (await keys('changes', '/ids/', '--search', '"id": 4', '--json')).stdout,
    );
    expect(lines).toMatchObject([{ keys: [{ key: '/ids/a' }] }]);
  });

  it('puts a key on a new lease with --ttl, and leaves no lease behind after a conflict', async () => {
    const [written] = jsonLines(await result('put', '/t/a', 'one', '--ttl', '600', '--json'));
    expect(written).toMatchObject({ ttl: 600 });
    expect(jsonLines(await result('list', '/t/', '--json'))).toMatchObject([
      { lease: written?.lease },
    ]);
    expect(await keys('put', '/t/a', 'two', '--ttl', '600', '--if-rev', '0')).toMatchObject({
      code: 1,
    });
    const connection = new EtcdConnection([etcd?.clientUrl ?? '']);
    onTestFinished(() => connection.dispose());
    const { leases } = await connection.leases();
    expect(leases.map(({ ID }) => ID.toString(16))).toEqual([written?.lease]);
    for (const { ID } of leases) await connection.leaseRevoke(ID);
    expect(await keys('put', '/t/a', 'x', '--ttl', '5', '--lease', 'a1')).toMatchObject({
      code: 2,
    });
    expect(await keys('put', '/t/a', 'x', '--ttl', '0')).toMatchObject({ code: 2 });
  });

  it('reports a deletion search that reached its limit, and restores nothing', async () => {
    await result('put', '/e/a', 'one');
    await keys('delete', '/e/a');
    const { replay } = replays;
    const late = vi.spyOn(replays, 'replay');
    onTestFinished(() => late.mockRestore());
    late.mockImplementation(async (...request) => {
      await replay(...request);
      return { kind: 'late' };
    });
    for (const verb of ['restore', 'history']) {
      const { code, stderr } = await keys(verb, '/e/a');
      expect(code).toBe(1);
      expect(stderr).toMatch(/the search reached its limit before it found a deletion.*--rev/s);
    }
    const early = {
      code: 0,
      stderr: 'The search reached its limit, so older deletions may be missing.\n',
    };
    expect(await keys('list', '/e/', '--deleted')).toMatchObject({ ...early, stdout: '' });
    await result('put', '/e/a', 'two');
    expect(await keys('history', '/e/a')).toMatchObject(early);
  });

  it('does not overwrite an existing key with --if-rev 0', async () => {
    await result('put', '/i/a', 'one', '--if-rev', '0');
    const refused = await keys('put', '/i/a', 'two', '--if-rev', '0');
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain('the key already exists');
    expect(await result('get', '/i/a')).toBe('one\n');
  });

  it.each(['/hint/a', "-u/it's $x\\n"])(
    'prints a command that restores the deleted key %s',
    async (key) => {
      await result('put', '--', key, 'one');
      const command =
        /To undo, run: (.*)/.exec((await keys('delete', '--', key)).stderr)?.[1] ?? '';
      const script = `printf '%s\\n' ${command.slice(suggest([]).length)}`;
      const words = execFileSync('bash', ['-c', script], { encoding: 'utf8' })
        .trimEnd()
        .split('\n');
      expect(await runInProcess(words)).toMatchObject({ code: 0 });
      expect(await result('get', '--', key)).toBe('one\n');
    },
  );

  it('lists the history of a key and restores it', async () => {
    for (const value of ['one', 'two']) await result('put', '/h/a', value);
    const [newest, oldest] = jsonLines(await result('history', '/h/a', '--json'));
    expect([newest?.value, oldest?.value]).toEqual(['two', 'one']);
    const rev = String(oldest?.modRevision);
    expect(await result('restore', '/h/a', '--rev', rev, '--dry-run')).toContain('would be');
    expect(await result('get', '/h/a')).toBe('two\n');
    await result('restore', '/h/a', '--rev', rev);
    expect(await result('get', '/h/a')).toBe('one\n');
    const there = await keys('restore', '/h/a');
    expect(there).toMatchObject({ code: 1, stdout: '' });
    expect(there.stderr).toContain('hint: choose a revision from raftdeck keys history');
    expect((await keys('delete', '/h/a')).stdout).toBe('1 key deleted\n');
    expect(await keys('delete', '/h/a')).toMatchObject({ code: 1, stdout: '' });
    expect(await result('list', '/h/', '--deleted')).toBe('/h/a\n');
    await result('restore', '/h/a');
    expect(await result('get', '/h/a')).toBe('one\n');
    const lives = jsonLines(await result('history', '/h/a', '--json'));
    expect(lives.map(({ value }) => value)).toEqual(['one', undefined, 'one', 'two', 'one']);
  });

  it('lists and restores the version that survived a compaction, and no older one', async () => {
    const put = async (key: string, value: string) =>
      Number(jsonLines(await result('put', key, value, '--json'))[0]?.revision);
    const lost = await put('/s/a', 'lost');
    const kept = await put('/s/a', 'kept');
    await etcd?.client.compact(await put('/s/b', 'other'));
    await put('/s/a', 'new');
    const listed = jsonLines((await keys('history', '/s/a', '--json')).stdout);
    expect(listed.map(({ value }) => value)).toEqual(['new', 'kept']);
    expect((await keys('restore', '/s/a', '--rev', `${lost}`)).stderr).toContain('compacted');
    await result('restore', '/s/a', '--rev', `${kept}`);
    expect(await result('get', '/s/a')).toBe('kept\n');
  });

  it('round-trips arbitrary bytes with --escapes', async () => {
    const random = seededRandom(7);
    const some = (length: number) => Uint8Array.from({ length }, () => random.below(256));
    const names = Array.from({ length: 5 }, () => displayBytes(Buffer.from([0x62, ...some(24)])));
    for (const name of names) {
      const value = displayBytes(some(2_000));
      await result('put', '--escapes', '--', name, value);
      expect(await result('get', '--escapes', '--', name)).toBe(`${value}\n`);
      const [read] = jsonLines(await result('get', '--escapes', '--json', '--', name));
      expect(displayBytes(Buffer.from(String(read?.valueBase64), 'base64'))).toBe(value);
    }
    expect((await result('list', 'b', '--escapes')).split('\n')).toEqual(
      expect.arrayContaining(names),
    );
  });
});

describe.runIf(hasEtcd)('raftdeck keys on many keys', () => {
  /** Returns the keys under a prefix, with their values. */
  async function below(prefix: string): Promise<Record<string, unknown>> {
    const entries = jsonLines(await result('export', '--prefix', prefix));
    return Object.fromEntries(entries.map(({ key, value }) => [key, value]));
  }

  async function imported(text: string, ...args: string[]): Promise<CommandResult> {
    const file = join(dir, `in-${Math.random()}.jsonl`);
    await writeFile(file, text);
    return keys('import', file, ...args);
  }

  const file = (values: Record<string, string>) =>
    Object.entries(values)
      .map(([key, value]) => `${JSON.stringify({ key, value })}\n`)
      .join('');

  it('decodes short keys in a file with the extension of etcd-workbench, unless --format is given', async () => {
    const path = join(dir, 'keys.ewkv');
    await writeFile(path, '61\n31\n62\n32\n');
    await keys('import', path, '--to', '/ewkv/');
    await keys('import', path, '--to', '/lines/', '--format', 'lines');
    expect(await below('/ewkv/')).toEqual({ '/ewkv/a': '1', '/ewkv/b': '2' });
    expect(await below('/lines/')).toEqual({ '/lines/61': '31', '/lines/62': '32' });
  });

  it('copies, moves, deletes and undoes', async () => {
    const old = { '/m/a': '1', '/m/b': '2', '/m/c': '3' };
    expect((await imported(file(old))).stdout).toBe('3 keys written\n');
    const plan = await result('copy', '--prefix', '/m/', '--to', '/n/', '--dry-run');
    expect(plan).toMatch(/^3 keys would be copied, as of revision \d+\n {2}\/m\/a -> \/n\/a\n/);
    expect(await below('/n/')).toEqual({});
    expect((await keys('copy', '/m/a', '/m/c', '--from', '/m/', '--to', '/n/')).code).toBe(0);
    expect(await below('/n/')).toEqual({ '/n/a': '1', '/n/c': '3' });

    // Two keys already exist at the destination, so they are not moved.
    const moved = await keys('move', '--prefix', '/m/', '--to', '/n/', '--json');
    expect(moved.code).toBe(1);
    expect(moved.stderr).toContain('This skips 2 keys whose destinations exist');
    expect(await below('/m/')).toEqual({ '/m/a': '1', '/m/c': '3' });
    const { id } = JSON.parse(moved.stdout) as { id: string };
    expect((await keys('undo', id)).stdout).toBe('1 key moved back\n');
    expect(await below('/m/')).toEqual(old);

    const asked = await keys('delete', '--start', '/m/a', '--end', '/m/c', '/n/c');
    expect(asked).toMatchObject({ code: 2, stdout: '' });
    expect(asked.stderr).toMatch(/This deletes 3 keys .*\nhint: add --yes to confirm\n$/s);
    await keys('delete', '--start', '/m/a', '--end', '/m/c', '/n/c', '--yes');
    expect([await below('/m/'), await below('/n/')]).toEqual([{ '/m/c': '3' }, { '/n/a': '1' }]);
    const [newest] = jsonLines(await result('operations', '--json'));
    expect(newest).toMatchObject({ kind: 'delete', changed: 3, canUndo: true });
    await result('forget', String(newest?.id));
    const gone = await keys('undo', String(newest?.id));
    expect(gone).toMatchObject({ code: 1, stdout: '' });
    expect(gone.stderr).toContain('hint: pass the same --endpoints');
  });

  it('names the changed field of a long value in the preview of an import', async () => {
    const [name, url] = ['checkout'.repeat(5), 'https://checkout.example.com/v2'];
    await imported(file({ '/long': JSON.stringify({ name, url, env: 'staging' }) }));
    const changed = file({ '/long': JSON.stringify({ url, name, env: 'prod' }) });
    const { stdout } = await imported(changed, '--dry-run');
    expect(stdout).toContain('exists  /long: env: "staging" -> "prod"\n');
  });

  it('describes every change in the preview of an import, without its credentials', async () => {
    const many = (text: string) =>
      Object.fromEntries(Array.from({ length: 210 }, (_, i) => [`/dry/n${1000 + i}`, text]));
    await imported(file({ '/dry/log': 'debug', ...many('password: planted-old') }));
    const changed = file({
      '/dry/log': 'info',
      '/dry/zone': 'eu',
      // The first bytes alone do not show that this is a password.
      '/dry/url': `postgres://shop:planted-${'new'.repeat(30)}@db/shop`,
      ...many('password: planted-new'),
    });
    const { stdout } = await imported(changed, '--overwrite', '--dry-run');
    const rows = [
      'exists  /dry/log: debug -> info',
      'new  /dry/zone: eu',
      'new  /dry/url: (masked)',
    ];
    for (const row of rows) expect(stdout).toContain(`  ${row}\n`);
    expect(stdout.match(/: password: \(masked\)$/gm)).toHaveLength(210);
    const { stdout: json } = await imported(changed, '--overwrite', '--dry-run', '--json');
    expect(stdout + json).not.toContain('planted');
  });

  it('imports an exported file, and overwrites existing keys only on request', async () => {
    await imported(file({ '/f/a': '1', '/f/b': '2' }));
    const saved = join(dir, 'saved.yaml');
    await result('export', '--prefix', '/f/', '--output', saved);
    expect(await keys('export', '--output', saved)).toMatchObject({ code: 1, stdout: '' });
    const changed = file({ '/f/a': 'x', '/f/b': 'y', '/f/c': '3' });
    const plan = JSON.parse((await imported(changed, '--dry-run', '--json')).stdout);
    expect(plan).toMatchObject({ dryRun: true, adds: 1, changes: 0, kept: 2 });
    expect(await imported(changed, '--except', '/f/a')).toMatchObject({ code: 1 });
    expect(await below('/f/')).toEqual({ '/f/a': 'x', '/f/b': '2', '/f/c': '3' });
    expect(await keys('import', saved, '--overwrite')).toMatchObject({ code: 0 });
    expect(await below('/f/')).toEqual({ '/f/a': '1', '/f/b': '2', '/f/c': '3' });
    const broken = await imported('{"key":"/f/d"}\n');
    expect(broken).toMatchObject({ code: 1, stdout: '' });
    expect(broken.stderr).toContain('line 1: the field "value" is missing');
    await imported(`${file({ '/g/a': '1' })}{"key":"/g/d"}\n`, '--skip-errors');
    expect(await result('get', '/g/a')).toBe('1\n');
  });

  it('overwrites nothing from a file without keys or without values', inFull, async () => {
    await imported(file({ '/v/a': '1', '/v/b': '2' }));
    const dump = (...args: string[]) =>
      etcdctl('--endpoints', etcd?.address ?? '', 'get', '--prefix', ...args);
    const empty = ['', '\n', dump('/none/', '-w', 'json')];
    const keysOnly = [dump('/v/', '--keys-only'), dump('/v/', '--keys-only', '-w', 'json')];
    const lists = [await result('list', '/v/'), await result('list', '/v/', '--json')];
    for (const text of empty) expect(await imported(text), text).toMatchObject({ code: 0 });
    for (const flags of [
      ['--except', '/v/a'],
      ['--overwrite', '--dry-run'],
    ]) {
      expect((await imported('/v/a\n\n', ...flags)).stderr).toContain('would overwrite');
    }
    for (const text of [...keysOnly, ...lists]) {
      const outcome = await imported(text, '--overwrite', '--skip-errors');
      expect(outcome, text).toMatchObject({ code: 1, stdout: '' });
    }
    expect(await below('/v/')).toEqual({ '/v/a': '1', '/v/b': '2' });
    const files = await readdir(join(dir, 'data'), { recursive: true });
    expect(files.filter((name) => name.includes('staged/'))).toEqual([]);
  });

  it('lists the keys that an undo skips', async () => {
    await imported(file({ '/o/a': '1', '/o/b': '2' }));
    const { stdout } = await keys('copy', '--prefix', '/o/', '--to', '/u/', '--json');
    const { id } = JSON.parse(stdout) as { id: string };
    await result('put', '/u/a', 'since');
    const undone = await keys('undo', id, '--json');
    expect(undone.code).toBe(1);
    expect(undone.stderr).toContain(
      `Skipped 1 key. For the reasons, run: ${suggest(['keys', 'operations'])}`,
    );
    expect(await below('/u/')).toEqual({ '/u/a': 'since' });
    const left = await result('operations', (JSON.parse(undone.stdout) as { id: string }).id);
    expect(left).toBe('/u/a: modified by another client or operation\n');
  });

  it('attaches keys to a lease and detaches them', async () => {
    const connection = new EtcdConnection([etcd?.clientUrl ?? '']);
    await connection.leaseGrant({ TTL: 600, ID: 0x5an }).finally(() => connection.dispose());
    const lease = '5a';
    await result('put', '/l/a', '1', '--lease', lease);
    await result('put', '/l/b', '2');
    expect((await keys('lease', lease, '--prefix', '/l/')).stdout).toBe(
      '1 key moved to another lease\n',
    );
    await keys('lease', 'none', '/l/a');
    const leases = jsonLines(await result('list', '/l/', '--json')).map((one) => one.lease);
    expect(leases).toEqual([undefined, lease]);
  });
});

describe.runIf(hasEtcd && hasOpenssl)('an address with TLS', () => {
  let secure: SecureEtcd;
  beforeAll(async () => {
    secure = await SecureEtcd.start();
  });
  afterAll(() => secure.dispose());
  const list = (url: string, ...flags: string[]) =>
    runInProcess(['keys', 'list', '--endpoints', url, ...flags]);

  it('names the flag that fixes a failure', async () => {
    const { authority, address, url, client } = secure;
    const trusted = ['--cacert', authority.ca];
    expect(await list(url, ...trusted)).toMatchObject({ code: 0, stderr: '' });
    const unknown = await list(url);
    expect(unknown.stderr).toContain(`raftdeck: ${address} has a certificate that is not trusted`);
    expect(unknown.stderr).toContain('--cacert FILE');
    expect((await list(url, '--cacert', client.cert)).stderr).toContain('--cacert FILE');
    expect((await list(`http://${address}`)).stderr).toContain('hint: use an https://');
    expect((await list(url, '--cacert', client.key)).stderr).toContain(
      'hint: Provide the certificate',
    );
    await secure.restart({ demandsCertificate: true });
    expect((await list(url, ...trusted)).stderr).toContain(
      `${address} requires a client certificate`,
    );
    await result('put', '/copied', 'v');
    const copy = await keys('copy', '/copied', '--to-endpoints', url, '--to-cacert', authority.ca);
    expect(copy.stderr).toMatch(/requires a client certificate.*--to-cert/s);
    const own = ['--cert', client.cert, '--key', client.key];
    expect(await list(url, ...trusted, ...own)).toMatchObject({ code: 0, stderr: '' });
    const locked = join(dir, 'locked.key');
    openssl('pkcs8', '-topk8', '-in', client.key, '-passout', 'pass:word', '-out', locked);
    const guarded = [...trusted, '--cert', client.cert, '--key', locked];
    expect((await list(url, ...guarded)).stderr).toContain('hint: set RAFTDECK_KEY_PASSPHRASE');
    vi.stubEnv('RAFTDECK_KEY_PASSPHRASE', 'word');
    expect(await list(url, ...guarded)).toMatchObject({ code: 0, stderr: '' });
    vi.unstubAllEnvs();
    secure.enableAuth();
    expect((await list(url, ...trusted, ...own)).stderr).toContain(
      'the common name of the client certificate',
    );
  });
});

describe('usage errors', () => {
  it.each<[string[], number, string, string]>([
    [['list'], 2, 'there are no saved clusters', 'pass --endpoints'],
    [['list', '--cluster', 'nope'], 1, 'there is no cluster nope', 'raftdeck clusters lists'],
    [['get'], 2, "missing required argument 'key'", 'see raftdeck keys'],
    [['get', 'a\\q', '--escapes'], 2, '"\\q" starts with an invalid escape', '--escapes supports'],
    [['list', '--end', 'b'], 2, 'It must follow a --start', 'see raftdeck keys'],
    [['put', 'a', 'b', '--lease', 'x'], 2, 'It must be a hexadecimal id', 'see raftdeck keys'],
    [['delete'], 2, 'no key was given', 'pass keys, --prefix'],
    [['delete', '--prefix', '', '--yes'], 2, 'selects all keys', 'pass --all'],
    [['delete', ''], 2, 'a key is empty', 'check for an unset variable'],
    [['lease', 'none', '--start', 'a', '--end', ''], 2, '--end is empty', 'omit --end'],
    [['move', '--from', '', '--to', '/b/'], 2, 'no key was given', 'pass keys'],
    [['put', '', 'v'], 2, 'It must not be empty', ''],
    [['restore', ''], 2, 'It must not be empty', ''],
    [['import', ''], 2, 'It must not be empty', ''],
    [['import', 'file', '--overwrite', '--except', ''], 2, 'It must not be empty', ''],
    [['export', '-o', ''], 2, 'It must not be empty', ''],
    [
      ['copy', '/a', '/b', '--to', '/c'],
      2,
      'more than one prefix or key',
      'pass their common prefix',
    ],
    [['list', '--endpoints', 'a b'], 1, '"a b" is not an endpoint', ''],
    [['list', '--endpoints', 'a:1', '--user', 'me'], 2, 'no password for me', 'add :password'],
  ])('%j exits with code %i, the error "%s" and a hint', async (args, exitCode, message, hint) => {
    const { code, stdout, stderr } = await runInProcess([
      'keys',
      ...args,
      '--data-dir',
      join(dir, 'none'),
    ]);
    expect({ code, stdout }).toEqual({ code: exitCode, stdout: '' });
    expect(stderr).toContain(message);
    if (hint !== '') expect(stderr).toContain(`hint: ${hint}`);
  });

  it('quotes the cluster name that the user gave in a hint', async () => {
    const at = ['--data-dir', join(dir, 'local')];
    await runInProcess(['clusters', 'create', "Anna's shop", '--no-start', ...at]);
    const { stderr } = await runInProcess(['keys', 'list', '--cluster', "Anna's shop", ...at]);
    expect(stderr).toContain(
      `hint: to start it, run: ${suggest([])} clusters start 'Anna'\\''s shop' --data-dir ${at[1]}`,
    );
  });
});

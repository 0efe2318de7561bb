/** Keeps a prefix in a YAML file, as a repository would: detects drift, makes the cluster match, and undoes that. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { BIN } from '#test/app/raftdeck.ts';
import { appEnv, removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

const GUIDE = join(import.meta.dirname, '../../../../docs/import-and-export.md');
const ROLES = {
  team: ['readwrite /team/'],
  partial: ['read /part/', 'readwrite /part/own/'],
  blind: ['readwrite /part/own/'],
};

describe.runIf(hasEtcd)('a prefix that is kept in a file', () => {
  const dir = tempDir();
  let etcd: TestMember;
  let other: TestMember;
  const ctl = (...args: string[]) =>
    etcdctl('--endpoints', etcd.address, '--user', 'root:secret', ...args);
  const argsOf = (line: string, login = 'root:secret') => [
    ...['keys', ...line.split(' '), '--endpoints', etcd.address],
    ...['--user', login, '--data-dir', join(dir, 'data')],
  ];
  const keys = (line: string, login?: string) => runInProcess(argsOf(line, login));
  const stateOf = (prefix: string) =>
    ctl('get', prefix, '--prefix', '-w', 'fields').match(/^"(Key|Value|Lease)".*/gm);
  const fileWith = (name: string, text: string) => {
    writeFileSync(join(dir, name), text);
    return join(dir, name);
  };
  const undoOf = ({ stderr }: { stderr: string }) => /undo b\d+/.exec(stderr)?.[0] ?? '';

  beforeAll(async () => {
    [etcd, other] = await Promise.all([
      startMember('etcd', ['--bcrypt-cost', '4']),
      startMember('etcd'),
    ]);
    const anonymous = (...args: string[]) => etcdctl('--endpoints', etcd.address, ...args);
    for (const [name, permissions] of Object.entries(ROLES)) {
      anonymous('role', 'add', name);
      for (const one of permissions)
        anonymous('role', 'grant-permission', name, '--prefix', ...one.split(' '));
      anonymous('user', 'add', `${name}:word`);
      anonymous('user', 'grant-role', name, name);
    }
    enableAuth(anonymous);
  });
  afterAll(async () => {
    await Promise.all([etcd.dispose(), other.dispose()]);
    removeDir(dir);
  });

  it.each([
    ['root:secret', '/app/'],
    ['team:word', '/team/'],
  ])('is made to match by %s beside a held lock, and restored', async (login, prefix) => {
    const lease = ctl('lease', 'grant', '600').split(' ')[1] ?? '';
    for (const name of ['changed', 'deleted', 'same']) ctl('put', prefix + name, 'one');
    ctl('put', `${prefix}released`, 'held', '--lease', lease);
    const sibling = `${prefix.slice(0, -1)}2/key`;
    ctl('put', sibling, 'one');
    await other.client.put(`${prefix}added`, 'elsewhere');
    const file = join(dir, `${lease}.yaml`);
    expect((await keys(`export --prefix ${prefix} -o ${file}`, login)).code).toBe(0);
    const diff = () => keys(`diff ${prefix} --file ${file}`, login);
    const match = (flags: string) =>
      keys(`import ${file} --delete --prefix ${prefix} ${flags}`, login);
    expect(await diff()).toMatchObject({ code: 0, stdout: '' });

    ctl('del', `${prefix}released`);
    ctl('put', `${prefix}lock`, 'held', '--lease', lease);
    expect(await diff()).toMatchObject({ code: 0, stdout: '' });
    const wanted = stateOf(prefix);
    ctl('put', `${prefix}added`, 'two');
    ctl('put', `${prefix}changed`, 'two');
    ctl('del', `${prefix}deleted`);
    const drifted = stateOf(prefix);
    const drift = { code: 1, stdout: `+ ${prefix}added\n~ ${prefix}changed\n- ${prefix}deleted\n` };
    expect(await diff()).toMatchObject(drift);

    expect((await match('--dry-run')).stdout).toContain(`  delete  ${prefix}added\n`);
    const planned = JSON.parse((await match('--dry-run --json')).stdout);
    expect(planned).toMatchObject({ adds: 1, changes: 1, deletes: 1 });
    const unconfirmed = await match('--json');
    expect(unconfirmed.code).toBe(2);
    expect(unconfirmed.stderr).toContain('This deletes 1 key and writes 2 keys in');
    expect(stateOf(prefix)).toEqual(drifted);

    const matched = await match('--yes');
    expect(matched).toMatchObject({ code: 0, stdout: '2 keys written, 1 key deleted\n' });
    expect(stateOf(prefix)).toEqual(wanted);
    expect(await diff()).toMatchObject({ code: 0, stdout: '' });
    expect(JSON.parse((await match('--json')).stdout)).toMatchObject({ id: null, changed: 0 });

    expect((await keys(undoOf(matched), login)).code).toBe(0);
    expect(stateOf(prefix)).toEqual(drifted);
    expect(ctl('get', sibling)).toContain('one');
    expect(etcdctl('--endpoints', other.address, 'get', `${prefix}added`)).toContain('elsewhere');
  });

  it('changes and lists only the prefix of a larger file, as the guide runs it in CI', async () => {
    for (const key of ['/staging/db', '/prod/db']) ctl('put', key, 'changed');
    const file = fileWith('all.yaml', '/staging/db: one\n/prod/db: one\n/prod/gone: one\n');
    const outside = expect.stringContaining('skips 2 keys of the file outside the prefix');
    const guide = readFileSync(GUIDE, 'utf8');
    const step = (verb: string) => {
      const [, line = ''] = new RegExp(`raftdeck keys (${verb} .*app\\.yaml.*)`).exec(guide) ?? [];
      return keys(line.replace('/app/', '/staging/').replace('app.yaml', file));
    };
    const stdout = '~ /staging/db: changed -> one\n';
    expect(await step('diff')).toMatchObject({ code: 1, stdout, stderr: outside });
    const written = { code: 0, stdout: '1 key written\n', stderr: outside };
    expect(await step('import')).toMatchObject(written);
    expect(await step('diff')).toMatchObject({ code: 0, stdout: '' });
    expect(ctl('get', '/prod/', '--prefix').trim()).toBe('/prod/db\nchanged');
    const mistyped = await keys(`diff /stagin/ --file ${file}`);
    expect(mistyped).toMatchObject({ code: 2, stderr: expect.stringContaining('no key below') });
  });

  it("restores a restricted user's key on a shared lease, and refuses to move it", async () => {
    const lease = ctl('lease', 'grant', '600').split(' ')[1] ?? '';
    for (const key of ['/theirs/x', '/team/shared']) ctl('put', key, 'old', '--lease', lease);
    const { revision } = JSON.parse(ctl('get', '/team/shared', '-w', 'json')).header;
    const before = stateOf('/team/shared');
    await keys('put /team/shared new', 'team:word');
    expect((await keys(`restore /team/shared --rev ${revision}`, 'team:word')).code).toBe(0);
    expect(stateOf('/team/shared')).toEqual(before);
    const moved = await keys('move /team/shared --to /team/moved', 'team:word');
    const stderr = expect.stringContaining('may not attach a key to the lease of /team/shared');
    expect(moved).toMatchObject({ code: 1, stdout: '', stderr });
    const copy = 'copy /team/shared --to /team/copied';
    expect([(await keys(copy)).code, (await keys(`${copy} --skip-leased`)).code]).toEqual([1, 0]);
    ctl('lease', 'revoke', lease);
  });

  it('prints no entry of a Secret in a dry import or a diff, and no value that it would overwrite', async () => {
    ctl('put', '/mail/smtp', 'Harbor@2025');
    const data = `{smtp: ${btoa('Harbor@2026')}, imap: ${btoa('Meadow@2026')}}`;
    const file = fileWith('secret.yaml', `apiVersion: v1\nkind: Secret\ndata: ${data}\n`);
    const dryRun = `import ${file} --to /mail/ --overwrite --dry-run`;
    const { stdout } = await keys(dryRun);
    expect(stdout).toContain('exists  /mail/smtp: (masked)');
    expect(stdout).toContain('new  /mail/imap: (masked)');
    const diff = await keys(`diff --file ${file} --to /mail/ --diff`);
    expect(diff.stdout).toBe('- imap: (masked)\n~ smtp: (masked)\n');
    expect((await keys(`${dryRun} --json`)).stdout).not.toMatch(/Harbor|Meadow/);
  });

  it('takes the prefix from --to, and keeps a key in --except', async () => {
    for (const name of ['a', 'old', 'spared']) ctl('put', `/to/${name}`, 'one');
    const file = fileWith('to.yaml', 'a: one\n');
    const { stdout } = await keys(
      `import ${file} --to /to/ --delete --except /to/spared -y --json`,
    );
    expect(JSON.parse(stdout)).toMatchObject({ changed: 1, deleted: 1 });
    expect((await keys('list /to/')).stdout).toBe('/to/a\n/to/spared\n');
  });

  it('accepts a folder without its slash if no other key has that prefix', async () => {
    for (const key of ['/web/a', '/web/b']) ctl('put', key, 'one');
    const file = fileWith('web.yaml', '/web/a: one\n');
    expect((await keys(`import ${file} --delete --prefix /web --yes`)).code).toBe(0);
    expect((await keys('list /web')).stdout).toBe('/web/a\n');
  });

  describe('is not changed', () => {
    beforeAll(() => {
      for (const key of ['/part/own/a', '/part/theirs', '/partner/a']) ctl('put', key, 'one');
    });
    const VALID = '/part/own/a: two\n';

    it.each([
      ['without a prefix', VALID, '--delete', 2, 'needs a prefix'],
      ['with an empty prefix', VALID, '--delete --to /part/ --prefix=', 2, 'needs a prefix'],
      ['if --to matches a sibling', '/own/a: two\n', '--delete --to /part', 2, '/partner/a'],
      ['if --prefix matches a sibling', VALID, '--delete --prefix /part', 2, '/partner/a'],
      [
        'if the file has another sibling',
        `/part2/a: x\n${VALID}`,
        '--delete --prefix /part',
        2,
        '/partner/a',
      ],
      ['by an empty file', '', '--delete --prefix /part/', 1, 'the file is empty'],
      ['by a file of other keys', 'a: two\n', '--delete --prefix /part/', 1, 'no key below'],
      [
        'by a file with errors',
        `${VALID}/part/own/a: x\n`,
        '--delete --prefix /part/',
        1,
        'line 2',
      ],
      ['with --skip-errors', VALID, '--delete --prefix /part/ --skip-errors', 2, '--skip-errors'],
    ])('%s', async (_, text, flags, code, message) => {
      const before = stateOf('/part');
      const result = await keys(`import ${fileWith('bad.yaml', text)} ${flags} --yes`);
      expect(result).toMatchObject({ code, stderr: expect.stringContaining(message) });
      expect(stateOf('/part')).toEqual(before);
    });

    it.each([
      ['partial', '/part/theirs'],
      ['blind', 'permission'],
    ])('by the user %s, who may not delete every key', async (user, message) => {
      const before = stateOf('/part');
      const line = `import ${fileWith('own.yaml', VALID)} --delete --prefix /part/ --yes`;
      const result = await keys(line, `${user}:word`);
      expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
      expect(stateOf('/part')).toEqual(before);
    });
  });

  it.each([
    ['writes', 'new/00000'],
    ['deletions', 'old/00000'],
  ])(
    'is resumed and undone after a kill among its %s',
    { ...inFull, timeout: 200_000 },
    async (phase, firstKey) => {
      const prefix = `/${phase}/`;
      const numbered = (folder: string) =>
        Array.from({ length: 20_000 }, (_, i) => `${folder}/${`${i}`.padStart(5, '0')}: v\n`).join(
          '',
        );
      const [old, wanted] = [
        fileWith('old.yaml', numbered('old')),
        fileWith('new.yaml', numbered('new')),
      ];
      expect((await keys(`import ${old} --to ${prefix}`)).code).toBe(0);
      const child = spawn(
        process.execPath,
        [BIN, ...argsOf(`import ${wanted} --to ${prefix} --delete --yes`)],
        { env: appEnv(), stdio: 'ignore' },
      );
      onTestFinished(() => void child.kill('SIGKILL'));
      const exit = once(child, 'exit');
      const hasStarted = () => (ctl('get', prefix + firstKey) !== '') === (phase === 'writes');
      await expect.poll(hasStarted, { interval: 1, timeout: 60_000 }).toBe(true);
      child.kill('SIGKILL');
      await exit;
      const listed = (await keys('operations --json')).stdout.trim().split('\n');
      const { id } = listed
        .map((line) => JSON.parse(line))
        .find((one) => one.state === 'interrupted');

      // Keys that another client has written since the preview are not deleted.
      for (const name of ['old/19999', 'old/later']) ctl('put', prefix + name, 'theirs');
      const resumed = JSON.parse((await keys(`resume ${id} --json`)).stdout);
      expect(resumed).toMatchObject({
        ended: 'done',
        changed: 39_999,
        deleted: 19_999,
        conflicts: 1,
      });
      const diff = async (file: string) =>
        (await keys(`diff --file ${file} --to ${prefix}`)).stdout;
      expect(await diff(wanted)).toBe(`+ ${prefix}old/19999\n+ ${prefix}old/later\n`);
      expect((await keys(`undo ${id}`)).code).toBe(0);
      expect(await diff(old)).toBe(`~ old/19999\n+ ${prefix}old/later\n`);
    },
  );
});

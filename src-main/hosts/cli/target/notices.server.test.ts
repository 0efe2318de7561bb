/** Tests what `raftdeck keys` reports about dropped leases, truncated values and denied scans. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

describe.runIf(hasEtcd)('raftdeck keys', () => {
  const dir = tempDir();
  let etcd: TestMember;
  const ctl = (...args: string[]) => etcdctl('--endpoints', etcd.address, ...args);
  const raftdeck = (...args: string[]) =>
    runInProcess([...args, '--endpoints', etcd.address, '--data-dir', join(dir, 'data')]);
  const keys = (...args: string[]) => raftdeck('keys', ...args);
  beforeAll(async () => {
    etcd = await startMember('etcd', ['--bcrypt-cost', '4']);
    ctl('put', '/app/config', '1');
    ctl('put', '/app/lock', 'held', '--lease', ctl('lease', 'grant', '600').split(' ')[1] ?? '');
  });
  afterAll(async () => {
    await etcd.dispose();
    removeDir(dir);
  });

  it('counts the keys with a lease that a copy leaves out, also if nothing else is left to copy', async () => {
    const copy = (...args: string[]) => keys('copy', '--prefix', '/app/', '--to', ...args);
    const note = 'This skips 1 key with a lease. Add --include-leased';
    expect((await copy('/b/', '--dry-run')).stdout).toContain(note);
    const skipped = await copy('/b/');
    expect(skipped).toMatchObject({ code: 0, stdout: '1 key copied\n' });
    expect(skipped.stderr).toContain(note);
    expect(await copy('/b/')).toMatchObject({ code: 0, stderr: expect.stringContaining(note) });
    expect((await keys('list', '/b/')).stdout).toBe('/b/config\n');
  });

  it(
    'previews the readings of an ambiguous file, and writes nothing until one is chosen',
    inFull,
    async () => {
      const file = join(dir, 'unclear');
      writeFileSync(file, Buffer.from('city/a:Wroc\xb3aw\ncity/b:Bern\n', 'latin1'));
      const first = await keys('import', file, '--skip-errors');
      expect(first).toMatchObject({ code: 2, stdout: '' });
      expect(first.stderr).toMatch(/line 1: the text is not valid UTF-8.*--encoding/s);
      const second = await keys('import', file, '--encoding', 'windows-1250');
      expect(second.code).toBe(2);
      expect(second.stderr).toMatch(/--format pairs .*\n +city\/a = Wrocław\n/);
      expect((await keys('list', 'city/')).stdout).toBe('');
      await keys('import', file, '--encoding', 'windows-1250', '--format', 'pairs');
      expect((await keys('get', 'city/a')).stdout).toBe('Wrocław\n');
    },
  );

  it('truncates values between characters and escapes', async () => {
    const file = join(dir, 'keys.json');
    writeFileSync(file, JSON.stringify({ long: '键'.repeat(200) }));
    expect((await keys('import', file, '--dry-run')).stdout).toContain(`: ${'键'.repeat(120)}\n`);
    ctl('put', '/escape', `${'a'.repeat(58)}\x01\x02\x03`);
    expect((await keys('history', '/escape')).stdout).toContain('a\\x01\\x02…');
  });

  let hasAuth = false;
  function requireLogin(): void {
    if (!hasAuth) enableAuth(ctl);
    hasAuth = true;
  }

  it('lists the readable keys when a scan is denied', async () => {
    requireLogin();
    for (const command of [['list'], ['search', 'x'], ['export']]) {
      const { code, stderr } = await keys(...command, '--user', 'somebody:word');
      expect(code).toBe(1);
      expect(stderr).toContain('somebody can read only the prefix /app/;');
    }
  });

  it('names what the role allows when another command is denied', inFull, async () => {
    requireLogin();
    const file = join(dir, 'forbidden.json');
    writeFileSync(file, JSON.stringify({ '/app/new': '1', '/other': '1' }));
    const hints = {
      'keys watch --prefix /':
        'can read only the prefix /app/; limit the command to these keys with --prefix',
      'keys get /other': 'somebody can read only the prefix /app/;',
      'keys put /other 1': 'somebody can write only the prefix /app/;',
      [`keys import ${file} --dry-run`]: 'somebody may not change 1 key: /other',
      [`backup --to ${join(dir, 'backups')}`]: 'this needs the root role',
      'storage reclaim --dry-run': 'only root may defragment',
    };
    for (const [line, hint] of Object.entries(hints)) {
      const { code, stderr } = await raftdeck(...line.split(' '), '--user', 'somebody:word');
      expect([code, stderr], line).toEqual([1, expect.stringContaining(hint)]);
      expect(stderr).not.toMatch(/rpc error|Users and roles/);
    }
  });

  it('fails every command whose range is only partly readable', inFull, async () => {
    requireLogin();
    const as = (line: string) => keys(...line.split(' '), '--user', 'somebody:word');
    await as('put /app/kept 1');
    for (const line of ['usage', 'delete --all --yes', 'copy --prefix / --to /app/new/']) {
      expect(await as(line), line).toMatchObject({ code: 1, stdout: '' });
    }
    expect(await as('diff / --to /app/')).toMatchObject({ code: 2, stdout: '' });
    expect((await as('get /app/kept')).stdout).toBe('1\n');
  });
});

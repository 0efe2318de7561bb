import { join } from 'node:path';
import { Readable } from 'node:stream';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ContractClient } from '#hosts/control/client.ts';
import { RequestOp } from '#proto/etcd/rpc.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import * as guard from '#services/keys/revisions/replay-guard.ts';
import { storedObjects } from '#services/kubernetes-codec/testing/stored-objects.ts';
import { inFull } from '#test/support/full.ts';
import { MARK, NAMESPACE, NODE, SECRET, useStore } from '#test/support/kubernetes-store.ts';
import { runInProcess } from '../../testing/in-process.ts';
import { runningApp } from '../../testing/running-app.ts';
import { signalForLaterCommands } from '../../testing/signal.ts';

const FORMATS = ['', ' --json'];

/** Makes every replay expensive, as on a large database. Returns a function that ends this. */
function refuseReplays(): () => void {
  const spies = [
    vi.spyOn(guard, 'findSafeStart').mockResolvedValue(Number.POSITIVE_INFINITY),
    vi.spyOn(guard, 'planCheapReplay').mockImplementation(async (_, { upTo }) => ({ after: upTo })),
    vi.spyOn(guard, 'estimateReplay').mockResolvedValue({ revisions: 1e6, maxMemoryBytes: 1e9 }),
  ];
  return () => spies.forEach((spy) => void spy.mockRestore());
}

describe.runIf(hasEtcd)('keys changes and keys revert', () => {
  const { servers, dir, keys, remove, putObject } = useStore();
  const run = (line: string) => keys(...line.split(' '));
  /** Writes one revision, in which null deletes a key, and returns it. */
  const write = async (values: Record<string, string | Buffer | null>): Promise<number> => {
    const success = Object.entries(values).map(([name, value]) => {
      const key = Buffer.from(name, 'latin1');
      return RequestOp.fromPartial({
        request:
          value === null
            ? { $case: 'requestDeleteRange', value: { key } }
            : { $case: 'requestPut', value: { key, value: Buffer.from(value) } },
      });
    });
    return (await servers.etcd.txn({ success })).header?.revision ?? 0;
  };
  const stored = async (): Promise<Record<string, string>> => {
    const { kvs } = await servers.etcd.range({ key: Buffer.from('/'), rangeEnd: Buffer.from('0') });
    return Object.fromEntries(kvs.map(({ key, value }) => [key.toString('latin1'), String(value)]));
  };
  const pipe = async (input: string, line: string) => {
    const stdin = vi
      .spyOn(process, 'stdin', 'get')
      .mockReturnValue(Readable.from([input]) as never);
    return run(line).finally(() => stdin.mockRestore());
  };
  const revisionsIn = (stdout: string) => (stdout.match(/^\d+/gm) ?? []).map(Number);
  const withoutTimes = (stdout: string) => stdout.replace(/^(\d+) +\S+ +/gm, '$1 ');

  it('lists one line for each key in a pipe, newest first', async () => {
    const first = await write({ '/app/config': '{"level":"info","port":80}' });
    await write({ '/app/config': '{"level":"debug","port":80}' });
    await write({ '/app/a': '1', '/app/b': '2', '/other': '3' });
    await write({ '/app/a': null, '/app/b': '4' });
    await write({ '/app/two\nlines\xff': 'x\ny' });
    await write({ '/app/large': 'x'.repeat(100_000) });
    const { code, stdout, stderr } = await run('changes /app/');
    expect(withoutTimes(stdout).split('\n')).toEqual([
      expect.stringMatching(/^\d+ created {2}\/app\/large {2}\(\d[\d.]* \w+\)$/),
      expect.stringContaining(`${first + 4} created  /app/two\\nlines\\xff  x`),
      `${first + 3} deleted  /app/a  (1 of 2)`,
      `${first + 3} changed  /app/b  (2 of 2)`,
      `${first + 2} created  /app/a  (1 of 2)`,
      `${first + 2} created  /app/b  (2 of 2)`,
      `${first + 1} changed  /app/config  level: "info" -> "debug"`,
      expect.stringContaining(`${first} created  /app/config  `),
      '',
    ]);
    expect(stderr).toMatch(/^Listed 6 revisions\. Revision \d+ and earlier have been compacted/);
    expect(code).toBe(0);

    const json = await run(`changes /app/ --json --rev ${first + 4}`);
    expect(JSON.parse(json.stdout)).toMatchObject({
      revision: first + 4,
      event: 'created',
      counts: { created: 1, changed: 0, deleted: 0 },
      keys: [{ keyBase64: btoa('/app/two\nlines\xff'), event: 'created' }],
    });
    expect(json.stderr).toBe(`Listed 1 revision, reading back to revision ${first + 4}.\n`);
  });

  it('masks credentials and Secrets in lines and in previews', async () => {
    const secret = storedObjects().find(({ key }) => key === SECRET)?.value ?? '';
    await write({ '/db/password': 'hunter2', '/db/config': '{"password":"hunter2"}' });
    const first = await write({ '/db/password': 'hunter3' });
    await write({ '/db/config': '{"password":"hunter3"}' });
    await write({ [SECRET]: secret });
    const revealed = JSON.parse((await run(`get ${SECRET} --decode json --reveal`)).stdout);
    const data = Object.values<string>(revealed.data);
    expect(data).not.toEqual([]);
    await write({ [SECRET]: null });
    const revert = `revert ${first}..${first + 1} ${first + 3} --dry-run`;
    for (const line of ['changes', 'changes --json', revert, `${revert} --json`]) {
      const { stdout } = await run(line);
      expect(stdout).toContain('(masked)');
      for (const text of ['hunter', ...data]) expect(stdout).not.toContain(text);
    }
  });

  it('reports where a limit cuts the list', async () => {
    const many = Object.fromEntries(Array.from({ length: 60 }, (_, i) => [`/m/${i}`, 'v']));
    const first = await write(many);
    for (let i = 0; i < 120; i++) await write({ '/m/counter': String(i) });
    const all = await run('changes /m/');
    expect(revisionsIn(all.stdout)).toHaveLength(180);
    expect(all.stderr).not.toContain('Warning');
    expect((await run('changes /m/ --per-key')).stdout).toBe(all.stdout);
    const found = JSON.parse((await run('changes --search /m/59 --json')).stdout);
    expect(found).toMatchObject({ revision: first, keys: [{ key: '/m/59' }] });
    const many50 = JSON.parse((await run(`changes --search /m/ --rev ${first} --json`)).stdout);
    expect([many50.counts.created, many50.keys.length]).toEqual([60, 50]);
    const limited = await run('changes /m/ --limit 2');
    expect(revisionsIn(limited.stdout)).toEqual([first + 120, first + 119]);
    expect(limited.stderr).toContain(`Revision ${first + 118} and earlier are not listed`);
  });

  it('reverts exactly the listed revisions, and changes nothing the second time', async () => {
    await write({ '/r/a': 'a', '/r/b': 'b', '/r/c': 'c', '/r/d': 'd', '/s/a': 'a' });
    const first = await write({ '/r/a': null, '/s/a': null });
    await write({ '/r/b': 'intended' });
    const last = await write({ '/r/c': null });
    await write({ '/r/d': null });
    const filters = '--prefix /r/ --deleted';
    const listed = await run(`changes --rev ${first}..${last} ${filters}`);
    expect(revisionsIn(listed.stdout)).toEqual([last, first]);

    const before = await stored();
    const revert = `revert ${first}..${last} ${filters}`;
    const preview = await run(`${revert} --dry-run`);
    expect(preview.stdout).toBe(
      `Reverting 2 revisions from ${first} to ${last}: 2 keys would be restored, as of revision ${last + 1}\n  restore  /r/a  a\n  restore  /r/c  c\n`,
    );
    expect(preview.stderr).toContain('also changed 1 key outside the filters');
    expect(preview.stderr).toContain(`Revision ${last + 1} is not selected, and deleted /r/d`);
    const unconfirmed = { code: 2, stdout: '', stderr: expect.stringContaining(preview.stdout) };
    expect(await run(revert)).toMatchObject(unconfirmed);
    expect(await stored()).toEqual(before);

    const done = await run(`${revert} --yes`);
    expect(done).toMatchObject({ code: 0, stdout: '2 keys reverted\n' });
    expect(await run(`${revert} --yes`)).toMatchObject({ code: 0, stdout: '0 keys reverted\n' });
    expect(await stored()).toEqual({ '/r/a': 'a', '/r/b': 'intended', '/r/c': 'c' });
    await run(`undo ${/keys undo (\w+)/.exec(done.stderr)?.[1]}`);
    expect(await stored()).toEqual(before);
  });

  it.each(FORMATS)('reverts the chosen lines of "keys changes%s"', async (format) => {
    await write({ '/u/t7/a': '1', '/u/t8/a': '1' });
    const first = await write({ '/u/t7/a': '2' });
    await write({ '/u/t8/a': '2' });
    const { stdout } = await run(`changes /u/ --rev ${first}..${format}`);
    const lines = stdout.split('\n').filter((line) => line.includes('t7'));
    const { code } = await pipe(lines.join('\n'), 'revert - --prefix /u/ --yes');
    expect([code, await stored()]).toEqual([0, { '/u/t7/a': '1', '/u/t8/a': '2' }]);
  });

  it('writes no key that the piped lines lack', async () => {
    const many = (folder: string, value: string | null) =>
      Object.fromEntries(Array.from({ length: 55 }, (_, i) => [`${folder}${i}`, value]));
    await write({ '/u/a b': '/bill/a', '/u/b': '1', '/bill/a': '1', ...many('/m/', '1') });
    const one = await write({ '/u/a b': null, '/u/b': 'intended', '/bill/a': 'intended' });
    await write({ ...many('/m/', null), '/m/new': 'intended' });
    const before = await stored();
    const list = async (prefix: string) => (await run(`changes ${prefix} --deleted`)).stdout;
    const refused = { code: 1, stdout: '', stderr: expect.stringContaining('nothing was changed') };
    expect(await pipe(await list('/u/'), 'revert - --prefix /bill/ --yes')).toEqual(refused);
    const foreign = (await list('/m/')) + (await list('/u/')).replace('/u/a b', '/u/c');
    expect(await pipe(foreign, 'revert - --yes')).toEqual(refused);
    expect(await stored()).toEqual(before);

    const lines = (await list('/u/')) + (await list('/m/'));
    const done = await pipe(lines, 'revert - --yes');
    expect(done).toMatchObject({ code: 0, stdout: '56 keys reverted\n' });
    expect(await stored()).toMatchObject({ '/u/b': 'intended', '/m/new': 'intended' });
    await run(`revert ${one} --yes`);
    expect(await stored()).toMatchObject({ '/u/b': '1', '/bill/a': '1' });
  });

  describe('with 120 keys of three tenants deleted in one transaction', () => {
    const tenants = ['tenant-1', 'tenant-2', 'tenant-7'];
    const keysOf = (tenant: string) =>
      Object.fromEntries(
        Array.from({ length: 40 }, (_, i) => [`/t/${tenant}/${i}`, `owner of ${tenant.at(-1)}!`]),
      );
    let revision = 0;
    beforeEach(async () => {
      await write(Object.assign({}, ...tenants.map(keysOf)));
      revision = (await remove('/t/')).header?.revision ?? 0;
    });

    it.each(tenants)('restores only the lines that grep finds for %s', async (tenant) => {
      const lines = (await run('changes --deleted')).stdout.split('\n');
      const found = lines.filter((line) => line.includes(`${tenant}/`)).join('\n');
      const stderr = expect.stringContaining('Not on any line, and so not reverted');
      expect(await pipe(found, 'revert - --prefix /t/ --yes')).toMatchObject({ code: 0, stderr });
      expect(await stored()).toEqual(keysOf(tenant));
    });

    it('refuses the transaction as JSON, and its bare revision', async () => {
      for (const input of [(await run('changes --deleted --json')).stdout, `${revision}\n`]) {
        expect(await pipe(input, 'revert - --yes')).toMatchObject({ code: 2, stdout: '' });
      }
      expect(await stored()).toEqual({});
    });

    it.each(['tenant-7', '7!'])('restores only the keys that match --search %s', async (word) => {
      expect(await run(`revert ${revision} --search ${word} --yes`)).toMatchObject({ code: 0 });
      expect(await stored()).toEqual(keysOf('tenant-7'));
    });

    it.each([
      ['the list', '--search tenant-7', ''],
      ['the revert', '', ' --search tenant-7'],
    ])('restores only the matching lines if %s has the search', async (_, listed, reverted) => {
      const { stdout } = await run(`changes --deleted ${listed}`.trim());
      expect(await pipe(stdout, `revert - --yes${reverted}`)).toMatchObject({ code: 0 });
      expect(await stored()).toEqual(keysOf('tenant-7'));
    });

    it('restores the entire transaction with --limit 1', async () => {
      await pipe((await run('changes --limit 1')).stdout, 'revert - --yes');
      expect(Object.keys(await stored())).toHaveLength(120);
    });
  });

  it('rejects --per-key together with --json', async () => {
    const stderr = expect.stringContaining('omit either --per-key or --json');
    expect(await run('changes --per-key --json')).toEqual({ code: 2, stdout: '', stderr });
  });

  it('explains why a key stays deleted if grep has also chosen its creation', async () => {
    await write({ '/u/a': '1' });
    await write({ '/u/a': null });
    const { stdout } = await run('changes /u/');
    const advice = 'To restore such keys, add --deleted';
    expect((await pipe(stdout, 'revert - --yes')).stderr).toContain(advice);
    await pipe(stdout, 'revert - --yes --deleted');
    expect(await stored()).toEqual({ '/u/a': '1' });
    expect((await pipe(stdout, 'revert - --yes --deleted')).stderr).not.toContain(advice);
  });

  it('exits with 1 if the search could not read a selected revision', async () => {
    const secret = storedObjects().find(({ key }) => key === SECRET)?.value ?? '';
    await write({ '/s/a': 'acme', '/s/b': 'acme', [SECRET]: secret });
    const first = await write({ '/s/a': null });
    await write({ [SECRET]: null });
    const last = await write({ '/s/b': null });
    const partial = await run(`revert ${first}..${last} --search acme --yes`);
    expect(partial).toMatchObject({ code: 1, stdout: '2 keys reverted\n' });
    expect(partial.stderr).toContain('the values of 1 revision were not searched');
    const complete = await run(`revert ${first} ${last} --search acme --yes`);
    expect(complete).toMatchObject({ code: 0, stderr: expect.not.stringContaining('searched') });
  });

  it('points to --rev if a range is given as the prefix', async () => {
    expect((await run('changes 4..7')).stderr).toContain('write --rev 4..7');
  });

  it('skips and names a key that has changed again, unless --overwrite names it', async () => {
    await write({ '/p/config': 'tuned', '/p/leader': 'a', '/p/\xff': 'x' });
    const wipe = (await remove('/p/')).header?.revision;
    await write({ '/p/config': 'default', '/p/leader': 'b', '/p/\xff': 'y' });
    const first = await run(`revert ${wipe} --yes`);
    expect(first.stderr).toContain(
      '/p/config  has changed again; with --overwrite: default -> tuned',
    );
    expect(first.code).toBe(1);

    const line = `revert ${wipe} --yes --json --escapes --overwrite /p/config --overwrite /p/\\xff`;
    const { stdout, stderr } = await run(`${line} --overwrite /p/typo`);
    expect(JSON.parse(stdout)).toMatchObject({ changed: 2, skippedKeys: [{ key: '/p/leader' }] });
    expect(stderr).toContain('--overwrite has no effect on /p/typo');
    expect(JSON.parse((await run(line)).stdout)).toMatchObject({ changed: 0, same: 2 });
    expect(await stored()).toEqual({ '/p/config': 'tuned', '/p/leader': 'b', '/p/\xff': 'x' });
  });

  describe.each(['replayed', 'too large to replay'])('with a history that is %s', (kind) => {
    beforeEach(() => (kind === 'replayed' ? undefined : refuseReplays()));
    /** Writes a range with so many writes of a busy key that its revisions are not read separately. */
    const range = async (...values: (string | null)[]): Promise<string> => {
      const first = await write({ '/busy': 'start' });
      for (const value of values) await write({ '/x': value });
      for (let i = 1; i < 36; i++) await write({ '/busy': String(i) });
      return `${first}..${await write({ '/busy': 'end' })}`;
    };
    const x = async () => (await stored())['/x'];

    it('skips a key that was deleted after the range, unless a revert deleted it', async () => {
      const good = await write({ '/x': 'good' });
      for (const value of [null, 'bad']) await write({ '/x': value });
      await run(`revert ${good + 2} --yes`);
      await run(`revert ${good + 1}..${good + 2} --yes`);
      expect(await x()).toBe('good');

      const accident = await range(null, 'bad');
      await write({ '/x': null });
      const { code, stderr } = await run(`revert ${accident} --yes`);
      expect([code, await x()]).toEqual([1, undefined]);
      expect(stderr).toContain('/x  has changed again');
      await run(`revert ${accident} --yes --overwrite /x`);
      expect(await x()).toBe('good');
    });

    it.each(['bad-1', 'bad-2'])('deletes a key that two ranges created as %s', async (value) => {
      const first = await range('bad-1');
      await write({ '/unrelated': '1' });
      const { code } = await run(`revert ${first} ${await range(null, value)} --yes`);
      expect([code, await x()]).toEqual([0, undefined]);
    });

    it('writes no value of the range to a key that was created again', async () => {
      const accident = await range('bad-1', 'bad-2');
      for (const value of [null, 'bad-2']) await write({ '/x': value });
      const { code } = await run(`revert ${accident} --yes`);
      expect([code, await x()]).toEqual([1, 'bad-2']);
    });
  });

  it('skips a key that was deleted again, and suggests a command for only that key', async () => {
    await write({ '/tokens/t1': '1', '/tokens/t2': '2', '/tokens/t22': '3', '/tokens/t3': '4' });
    const revert = `revert ${(await remove('/tokens/')).header?.revision} --yes`;
    const undone = await run(revert);
    await run(`undo ${/keys undo (\w+)/.exec(undone.stderr)?.[1]}`);
    expect(await run(revert)).toMatchObject({ code: 0, stdout: '4 keys reverted\n' });
    await write({ '/tokens/t2': null, '/tokens/t22': null, '/tokens/t3': null });
    const { code, stdout, stderr } = await run(revert);
    expect([code, stdout]).toEqual([1, '0 keys reverted\n']);
    const [, advice = ''] = /run: .* keys (restore \/tokens\/t2 --rev \d+)/.exec(stderr) ?? [];
    for (const _ of [1, 2]) expect((await run(advice)).code).toBe(0);
    await run(`${revert} --overwrite /tokens/t3`);
    expect(await stored()).toEqual({ '/tokens/t1': '1', '/tokens/t2': '2', '/tokens/t3': '4' });
  });

  it('deletes a leased key only on request', async () => {
    const { revision } = JSON.parse((await run('put /l/a v --ttl 600 --json')).stdout);
    const count = async () => (await servers.etcd.range({ key: Buffer.from('/l/a') })).kvs.length;
    const skipped = { code: 1, stderr: expect.stringContaining('Add --include-leased') };
    expect(await run(`revert ${revision} --yes`)).toMatchObject(skipped);
    expect(await count()).toBe(1);
    expect(await run(`revert ${revision} --yes --include-leased`)).toMatchObject({ code: 0 });
    expect(await count()).toBe(0);
  });

  it('changes nothing unless it can read all that was asked for', async () => {
    const first = await write({ '/c/a': '1' });
    await servers.etcd.compact({ revision: first, physical: false });
    const last = await write({ '/c/b': '1' });
    const failures: [line: string, code: number, text: string][] = [
      [`${first}..${last}`, 1, `select only revisions from ${last} on`],
      [`${last}..${last + 1}`, 1, `the cluster is at revision ${last}`],
      [`${last} --deleted`, 1, 'have no matching changes'],
      [`${last} --since 1h`, 1, 'the start of the period is unknown'],
      [`${last} --prefix=`, 2, 'must not be empty'],
      [`${last} --prefix /c/ --prefix /d/`, 2, 'Only one prefix'],
      [`${last} --search \t`, 2, '--search is empty'],
      ['-', 2, 'standard input has no revisions'],
    ];
    for (const [line, code, text] of failures) {
      const expected = { code, stdout: '', stderr: expect.stringContaining(text) };
      expect(await pipe('', `revert ${line} --yes`), line).toEqual(expected);
    }
    expect(await pipe((await run(`changes --rev ${last}`)).stdout, 'revert -')).toMatchObject({
      code: 2,
      stdout: '',
    });
    expect(await stored()).toEqual({ '/c/a': '1', '/c/b': '1' });
    const listed = await run(`changes --rev ${first}..${last}`);
    expect([listed.code, revisionsIn(listed.stdout)]).toEqual([1, [last]]);
  });

  it('is resumed after an interruption', inFull, async () => {
    for (let batch = 0; batch < 50; batch++) {
      await write(
        Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`/i/${batch}-${i}`, 'v'])),
      );
    }
    const before = await stored();
    const revision = (await remove('/i/')).header?.revision;
    const interrupt = signalForLaterCommands();
    const { follow } = ContractClient.prototype;
    const spy = vi.spyOn(ContractClient.prototype, 'follow').mockImplementation(function (
      this: ContractClient,
      name,
      ...rest
    ) {
      if (name === 'history.revert') interrupt();
      return follow.call(this, name, ...rest);
    });
    const { code, stderr } = await run(`revert ${revision} --yes`).finally(() => spy.mockRestore());
    const [, id] = /To resume, run: .* keys resume (\w+)/.exec(stderr) ?? [];
    expect(code).toBe(1);
    expect((await run('operations')).stdout).toMatch(new RegExp(`${id} +revert .*interrupted`));
    expect((await run(`resume ${id}`)).code).toBe(0);
    expect((await run(`resume ${id}`)).stderr).toContain('nothing left to resume');
    expect(await stored()).toEqual(before);
  });

  it('lists a period with its times if the app has followed the cluster', async () => {
    await write({ '/t/old': '1' });
    const dataDir = join(dir, 'following');
    const app = await runningApp(dataDir);
    onTestFinished(() => app.close('stop'));
    const endpoints = [servers.member.clientUrl];
    await app.client.call('clusters.addRemote', { name: 'followed', endpoints });
    const changes = (...args: string[]) =>
      runInProcess(['keys', 'changes', '/t/', ...args, '--data-dir', dataDir]);
    // The first listing waits for the first observation.
    expect((await changes()).stdout).toMatch(/^\d+ +- +created/);
    const startMs = Date.now();
    await write({ '/t/new': '1' });
    const now = vi.spyOn(Date, 'now').mockReturnValue(startMs + 60_000);
    const { stdout, stderr } = await changes('--since', '1m').finally(() => now.mockRestore());
    expect(stdout).toMatch(/^\d+ +20\d\d-\S+Z +created +\/t\/new +1\n$/);
    expect(stderr).toMatch(/revision \d+ may be up to \d+ s older than --since/);
  });

  it('does not take the samples of two commands for a followed period', async () => {
    const dataDir = join(dir, 'commands');
    const command = (line: string) => runInProcess([...line.split(' '), '--data-dir', dataDir]);
    await command(`connections add saved --endpoints ${servers.member.clientUrl}`);
    for (const key of ['/t/a', '/t/b']) {
      await write({ [key]: '1' });
      await command('keys changes /t/');
    }
    await write({ '/t/a': null });
    const startMs = Date.now();
    await write({ '/t/b': null });
    expect((await command('keys changes /t/ --deleted')).stdout).toMatch(/^(\d+ +- .*\n){2}$/);
    const now = vi.spyOn(Date, 'now').mockReturnValue(startMs + 20_000);
    const revert = command('keys revert 2.. --deleted --since 20s --yes');
    const { code, stderr } = await revert.finally(() => now.mockRestore());
    expect(stderr).toContain('the start of the period is unknown');
    expect([code, await stored()]).toEqual([1, {}]);
  });

  it('leads to keys manifests under Kubernetes, and skips a terminating object', async () => {
    await write({ [NODE.key]: NODE.value });
    await putObject(NAMESPACE, 'Namespace', MARK);
    const revision = await write({ [NAMESPACE]: null });
    const { code, stderr } = await run(`revert ${revision} --yes`);
    expect(stderr).toContain('bypass the Kubernetes API server');
    expect(stderr).toContain('Use raftdeck keys manifests');
    expect([code, Object.keys(await stored())]).toEqual([1, [NODE.key]]);
    const outside = await run(`revert ${await write({ '/app/a': '1' })} --yes`);
    expect(outside.stderr).toContain('This deletes 1 key that these revisions created');
    expect(outside.stderr).not.toContain('Kubernetes');
  });

  describe('if a replay is expensive', () => {
    let first = 0;
    beforeEach(async () => {
      const restore = refuseReplays();
      await write({ '/n/a': 'good', '/n/b': 'good' });
      first = await write({ '/n/a': 'broken' });
      await write({ '/n/a': null });
      for (let i = 0; i < 40; i++) await write({ '/n/busy': String(i) });
      await write({ '/n/b': 'broken' });
      return restore;
    });

    it('reports net changes, and lists every change with --replay', async () => {
      const net = await run(`changes /n/ --rev ${first}..`);
      expect(revisionsIn(net.stdout)).toEqual([first + 42, first + 41, first + 1]);
      expect(net.stderr).toContain(`up to revision ${first + 42}, these are only net changes`);
      expect(net.stderr).not.toContain('can miss');
      expect(net.code).toBe(1);

      const all = await run(`changes /n/ --rev ${first}.. --replay`);
      expect([all.code, revisionsIn(all.stdout).length]).toEqual([0, 43]);
      expect(all.stderr).toMatch(/^Warning: .*memory/);
      expect(all.stderr).not.toContain('net changes');
      await run(`revert ${first}.. --replay --yes`);
      expect(await stored()).toEqual({ '/n/a': 'good', '/n/b': 'good' });
    });

    it('does not present net changes without a gap as every change', async () => {
      const start = await write({ '/t/a': 'x' });
      await write({ '/t/b': 'x' });
      expect(await run(`changes /t/ --rev ${start}..`)).toMatchObject({
        code: 0,
        stderr: expect.stringContaining(`Up to revision ${start + 1}, these are net changes`),
      });
      expect((await run(`changes /t/ --rev ${start}`)).stderr).not.toContain('net changes');
      const { stderr } = await run(`changes /t/ --deleted --rev ${first}..`);
      expect(stderr).toMatch(/\nFound no matching net changes\.\n$/);
    });

    it('reverts a range to the state before it, and changes nothing the second time', async () => {
      const preview = await run(`revert ${first}.. --dry-run`);
      expect(preview.stdout).toContain(`Reverting the net changes from ${first} to ${first + 42}`);
      expect(preview.stderr).not.toContain('Warning');
      const before = await stored();
      const revert = `revert ${first}..${first + 42} --yes`;
      const done = await run(revert);
      expect([done.code, await stored()]).toEqual([0, { '/n/a': 'good', '/n/b': 'good' }]);
      expect(await run(revert)).toMatchObject({ code: 0, stdout: '0 keys reverted\n' });
      await run(`undo ${/keys undo (\w+)/.exec(done.stderr)?.[1]}`);
      expect(await stored()).toEqual(before);
    });

    it('skips a key that has changed after the range, and suggests its value from before', async () => {
      await write({ '/n/b': 'by hand' });
      const { code, stderr } = await run(`revert ${first}..${first + 42} --yes`);
      expect([code, await stored()]).toEqual([1, { '/n/a': 'good', '/n/b': 'by hand' }]);
      await run(/run: .* keys (restore \S+ --rev \d+)/.exec(stderr)?.[1] ?? '');
      expect(await stored()).toEqual({ '/n/a': 'good', '/n/b': 'good' });
    });

    it('finds a busy key that hides in transactions which are all listed', async () => {
      const start = (await write({ '/h/config': 'good' })) + 1;
      for (let i = 1; i <= 50; i++) await write({ '/h/config': `bad-${i}`, [`/h/log/${i}`]: 'x' });
      const before = await stored();
      const listed = await run(`changes /h/ --rev ${start}..`);
      expect(listed.code).toBe(1);
      expect(await pipe(listed.stdout, 'revert - --yes')).toMatchObject({ code: 1, stdout: '' });
      expect(await stored()).toEqual(before);
      expect((await run(`revert ${start}.. --yes`)).code).toBe(0);
      const inFolder = Object.entries(await stored()).filter(([key]) => key.startsWith('/h/'));
      expect(inFolder).toEqual([['/h/config', 'good']]);
    });

    it.each([
      ['a busy key', '/n/busy'],
      ['a key that was written and then deleted', '/n/a'],
    ])('refuses a pipe or a search that would give %s an intermediate value', async (_, key) => {
      const before = await stored();
      const refused = { code: 1, stdout: '', stderr: expect.stringContaining('inside the range') };
      for (const format of FORMATS) {
        const { stdout } = await run(`changes --rev ${first}..${format}`);
        const lines = stdout.split('\n').filter((line) => line.includes(key));
        expect(await pipe(lines.join('\n'), 'revert - --yes')).toEqual(refused);
      }
      expect(await run(`revert ${first}.. --search ${key} --yes`)).toEqual(refused);
      expect(await stored()).toEqual(before);
    });

    it('refuses a value from the first of two ranges for a key that the second one lists', async () => {
      await write({ '/n/between': '1' });
      const last = await write({ '/n/busy': 'last' });
      const ranges = [`${first}..${first + 42}`, `${last}..${last}`];
      const before = await stored();
      const refused = { code: 1, stdout: '', stderr: expect.stringContaining('inside the range') };
      const { stdout } = await run(`changes /n/busy --rev ${ranges.join(' --rev ')}`);
      expect(await pipe(stdout, 'revert - --yes')).toEqual(refused);
      expect(await run(`revert ${ranges.join(' ')} --search /n/busy --yes`)).toEqual(refused);
      expect(await stored()).toEqual(before);
      expect((await run(`revert ${ranges.join(' ')} --yes`)).code).toBe(0);
      expect(await stored()).toEqual({ '/n/a': 'good', '/n/b': 'good', '/n/between': '1' });
    });

    it('reverts the piped lines of an incomplete list whose values precede the range', async () => {
      await write({ '/n/b': null });
      const { stdout } = await run(`changes /n/ --rev ${first + 1}..`);
      const lines = stdout.split('\n').filter((line) => line.includes('/n/a'));
      expect((await pipe(lines.join('\n'), 'revert - --yes')).code).toBe(0);
      expect(await stored()).toEqual({ '/n/a': 'broken', '/n/busy': '39' });
    });

    it('restores a deleted key, and reports that later deletions were not checked', async () => {
      const { code, stdout, stderr } = await run(`revert ${first + 1} --yes --json`);
      expect([code, JSON.parse(stdout)]).toMatchObject([0, { changed: 1, unchecked: 1 }]);
      expect(stderr).toContain('could not check whether 1 key was deleted again');
    });

    it('accepts a line that lacks a key which has changed again', async () => {
      await write({ '/w/config': 'tuned', '/w/other': '1' });
      const wipe = await write({ '/w/config': null, '/w/other': null });
      await write({ '/w/config': 'default' });
      const line = `${wipe}  -  deleted  /w/other  1`;
      expect((await pipe(line, 'revert - --yes')).stdout).toBe('1 key reverted\n');
      expect((await pipe(line, 'revert - --yes --overwrite /w/config')).code).toBe(0);
      expect(await stored()).toMatchObject({ '/w/config': 'tuned', '/w/other': '1' });
    });

    it.each([
      ['a short range', () => `${first}..${first + 1} ${first + 42}`],
      ['single revisions', () => `${first + 42} ${first + 1} ${first}`],
    ])('reads %s exactly', async (_, revisions) => {
      const { code, stderr } = await run(`revert ${revisions()} --yes`);
      expect(stderr).not.toContain('net changes');
      expect([code, await stored()]).toEqual([
        0,
        { '/n/a': 'good', '/n/b': 'good', '/n/busy': '39' },
      ]);
    });
  });

  it(
    'reverts only the permitted keys of a restricted user, and only on request',
    inFull,
    async () => {
      const ctl = (...args: string[]) => etcdctl('--endpoints', servers.member.address, ...args);
      await write({ '/app/a': '1', '/read/a': '1', '/hidden/a': '1' });
      const revision = (await remove('/')).header?.revision;
      enableAuth(ctl);
      const asRoot = (line: string) => ctl('--user', 'root:secret', ...line.split(' '));
      onTestFinished(() => void asRoot('auth disable'));
      asRoot('role grant-permission app read /read/ --prefix');
      const asUser = (line: string) => run(`${line} --user somebody:word`);
      for (const line of ['changes', `revert ${revision} --yes`]) {
        const stderr = expect.stringMatching(/can read only the prefix \/app\/.*--skip-forbidden/);
        expect(await asUser(line)).toEqual({ code: 1, stdout: '', stderr });
      }
      const listed = await asUser('changes --deleted --skip-forbidden');
      expect(revisionsIn(listed.stdout)).toEqual([revision, revision]);
      expect(listed.stdout.match(/\/\w+\/a/g)?.sort()).toEqual(['/app/a', '/read/a']);
      expect(listed.stderr).toContain('keys that this user may not read are left out');
      const lines = (await asUser('changes /app/ --deleted')).stdout;
      const piped = await pipe(lines, 'revert - --dry-run --user somebody:word');
      expect(piped).toMatchObject({ code: 0, stdout: expect.stringContaining('restore  /app/a') });
      const denied = await asUser(`revert ${revision} --prefix /read/ --yes`);
      expect(denied).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('--skip-forbidden'),
      });
      const done = await asUser(`revert ${revision} --skip-forbidden --yes`);
      expect(done).toMatchObject({ code: 0, stdout: '1 key reverted\n' });
      expect(done.stderr).toContain('This user may not write 1 key');
      expect(asRoot('get / --prefix').trim()).toBe('/app/a\n1');
    },
  );
});

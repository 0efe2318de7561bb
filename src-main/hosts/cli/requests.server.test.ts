// @module-tag full
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import {
  removeDir,
  startMember,
  TestCluster,
  type TestMember,
  tempDir,
} from '#test/support/cluster.ts';
import { run } from './main.ts';
import { signalForLaterCommands } from './testing/signal.ts';

// The command loads these lazily, which would count against the first test's timeouts.
beforeAll(() =>
  Promise.all([import('./requests.ts'), import('#services/app/app.ts')]).then(() => {}),
);

describe('raftdeck requests', () => {
  const dir = tempDir();
  let member: TestMember;
  beforeAll(async () => {
    member = await startMember('raftdeck');
  });
  afterAll(async () => {
    await member.dispose();
    removeDir(dir);
  });

  /** Runs until the output contains `last`, and then closes the pipe. */
  function requests(url: string, line: string, last: string) {
    const seen = { stdout: '', stderr: '' };
    const args = [
      'requests',
      ...line.split(' '),
      '--endpoints',
      url,
      '--data-dir',
      join(dir, 'data'),
    ];
    const exit = run(args, {
      out() {},
      err(text) {
        seen.stderr += text;
      },
      async write(data) {
        seen.stdout += Buffer.from(data).toString();
        return !seen.stdout.includes(last);
      },
    });
    const isRecording = (nodes = '1 node') =>
      expect.poll(() => seen.stderr).toContain(`Recording requests on ${nodes}.\n`);
    return { isRecording, ended: exit.then((code) => ({ code, ...seen })) };
  }

  it('prints one line of JSON for each request below a prefix', async () => {
    const { isRecording, ended } = requests(member.clientUrl, '--prefix /app/ --json', 'Range');
    await isRecording();
    await member.client.put('/other', '1');
    await member.client.put('/app/a', '1');
    await member.client.get('/app/a');
    const { code, stdout } = await ended;
    expect(code).toBe(0);
    expect(
      stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { method: 'Put', key: '/app/a', result: 'OK', failed: false, protocol: 'grpc' },
      { method: 'Range', key: '/app/a', result: '1 key' },
    ]);
  });

  it('records on all members from the start, if only one address is given', async () => {
    const cluster = await TestCluster.start({ count: 3 });
    onTestFinished(() => cluster.dispose());
    const [given, other] = cluster.members as [TestMember, TestMember];
    const { isRecording, ended } = requests(given.clientUrl, '--json', '/elsewhere');
    await isRecording('3 nodes');
    await other.client.put('/elsewhere', '1');
    expect(await ended).toMatchObject({ code: 0, stderr: 'Recording requests on 3 nodes.\n' });
  });

  it('prints a failure with its reason on one line, whatever the key holds', async () => {
    const { isRecording, ended } = requests(member.clientUrl, '--errors', 'Txn');
    await isRecording();
    await member.client.put('/fine', '1');
    const compare = {
      key: Buffer.from('/a\nb'),
      targetUnion: { $case: 'version' as const, value: 2n },
    };
    await member.client.txn({ compare: [compare] });
    expect((await ended).stdout).toMatch(
      /^[\d:.]{12} {2}m0 .* Txn {2}\/a\\nb {2}Comparison false .* version = 2 for \/a\\nb, but no such key existed\.\n$/,
    );
  });

  it('prints the requests that preceded a signal before it exits', async () => {
    const hangUp = signalForLaterCommands();
    const { isRecording, ended } = requests(member.clientUrl, '--json', 'never printed');
    await isRecording();
    await member.client.put('/last', '1');
    hangUp();
    const { code, stdout, stderr } = await ended;
    expect(code).toBe(0);
    // An overloaded machine may exceed the time that the command waits.
    expect(stdout + stderr).toMatch(/"key":"\/last"|the last requests may be missing/);
  });

  it("accepts etcdctl's get as a method", async () => {
    const { isRecording, ended } = requests(member.clientUrl, '--method get', 'Range');
    await isRecording();
    await member.client.put('/a', '1');
    await member.client.get('/a');
    const { stdout, stderr } = await ended;
    expect(stdout).not.toContain('Put');
    expect(stderr).not.toContain('Warning');
  });

  it('selects and excludes clients and methods, and prints effects on request', async () => {
    const line = '--client shop --exclude-client probe --exclude-method get --effects';
    const { isRecording, ended } = requests(member.clientUrl, line, 'Txn');
    await isRecording();
    const post = (agent: string, path: string, body: object) =>
      fetch(`${member.clientUrl}/v3/kv/${path}`, {
        method: 'POST',
        headers: { 'user-agent': agent },
        body: JSON.stringify(body),
      }).then((response) => response.text());
    const key = btoa('/data');
    await post('shopper/1', 'put', { key });
    await post('shop/1 probe/1', 'put', { key });
    await post('shop/1', 'range', { key });
    const compare = [{ key: btoa('/fence'), target: 'MOD', mod_revision: 0 }];
    await post('shop/1', 'txn', { compare, success: [{ request_delete_range: { key } }] });
    expect((await ended).stdout).toMatch(
      /^[^\n]* Txn {2}\/fence {2}OK .* ms {2}=> delete \/data\n$/,
    );
  });

  it('prints a revocation as release 0.4 did, and its keys only as effects', async () => {
    const post = (path: string, body: object) =>
      fetch(`${member.clientUrl}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
    await post('lease/grant', { ID: 0xabc, TTL: 600 });
    await post('kv/put', { key: btoa('/reg/a'), lease: 0xabc });
    const { isRecording, ended } = requests(member.clientUrl, '--prefix /reg/ --effects', 'Revoke');
    await isRecording();
    await post('lease/revoke', { ID: 0xabc });
    expect((await ended).stdout).toMatch(/ LeaseRevoke {2}lease abc {2}OK .*=> delete \/reg\/a\n$/);
  });

  it('warns about a method that does not exist', async () => {
    const hangUp = signalForLaterCommands();
    const { isRecording, ended } = requests(member.clientUrl, '--method putt', 'never printed');
    await isRecording();
    hangUp();
    const { stderr } = await ended;
    expect(stderr).toContain('no method of etcd starts with "putt"');
  });

  it.runIf(hasEtcd)('fails for etcd, instead of printing nothing', async () => {
    const etcd = await startMember('etcd');
    const result = await requests(etcd.clientUrl, '--own', '').ended.finally(() => etcd.dispose());
    expect(result).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('not a Raftdeck node'),
    });
  });
});

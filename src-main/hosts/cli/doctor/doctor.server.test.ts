import { afterAll, beforeAll, expect, test } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

let dataDir: string;
let member: TestMember;

beforeAll(async () => {
  dataDir = tempDir();
  member = await startMember('raftdeck', ['--quota-backend-bytes', String(2 * 1024 ** 2)]);
});

afterAll(async () => {
  await member.dispose();
  removeDir(dataDir);
});

const raftdeck = (...args: string[]) => runInProcess([...args, '--data-dir', dataDir]);

test('clusters status examines a cluster by its address, and counts the checks', async () => {
  const { code, stdout } = await raftdeck('clusters', 'status', '--endpoints', member.clientUrl);
  expect(code).toBe(0);
  expect(stdout).toMatch(
    /^The cluster is healthy: 1 of 1 member responds, and m0 leads\.\n {2}term \d+, \d+ of \d+ checks ran\n/,
  );
});

test('clusters status needs exactly one of a name and addresses', async () => {
  expect((await raftdeck('clusters', 'status')).code).toBe(2);
  expect((await raftdeck('clusters', 'status', 'dev', '--endpoints', member.clientUrl)).code).toBe(
    2,
  );
});

test('clusters status exits with 1 and names the cause after --dial-timeout has passed', async () => {
  const flags = ['--endpoints', await closedEndpoint(), '--dial-timeout', '1s'];
  const { code, stdout } = await raftdeck('clusters', 'status', ...flags);
  expect([code, stdout]).toEqual([1, expect.stringMatching(/cannot be reached.*refused/s)]);
});

test('doctor exits with 2 and reports no finding if nothing responds', async () => {
  const { code, stdout, stderr } = await raftdeck(
    'doctor',
    '--endpoints',
    await closedEndpoint(),
    '--json',
  );
  expect(code).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({ findings: [], error: { code: 'Unavailable' } });
  expect(stderr).toContain('refused');
});

test('doctor names a full database, exits with 1 and writes nothing', inFull, async () => {
  const fill = async () => {
    for (let i = 0; ; i++) await member.client.put(`/fill/${i}`, 'v'.repeat(100_000));
  };
  await expect(fill()).rejects.toThrow('database space exceeded');
  await expect.poll(async () => (await member.client.status()).errors.join()).toContain('NOSPACE');
  const before = await member.client.status();
  const { code, stdout, stderr } = await raftdeck('doctor', '--endpoints', member.clientUrl);
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /CRITICAL: Database is full \(quota\)\n {2}m0: The NOSPACE alarm is active/,
  );
  expect(stdout).toContain(
    `storage reclaim --yes --endpoints ${member.clientUrl} --data-dir ${dataDir}`,
  );
  expect(stdout).toContain('Warning: This interrupts the service');
  expect(stdout).toContain('certificate-expiry: The connection does not use TLS.');
  expect(stderr).toMatch(/\d+ of \d+ checks have a result/);
  expect((await member.client.status()).raftIndex).toBe(before.raftIndex);
});

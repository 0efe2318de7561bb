import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { addLearner, removeDir, startMember, TestCluster, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { MutualTls } from '#test/support/mutual-tls.ts';
import { raftdeck, type Variables } from '../testing/shell.ts';

const ROOT = { ETCDCTL_USER: 'root:secret' };
/** A busy machine must not turn a member that responds into an unknown one. */
const PATIENT = ['--dial-timeout', '20s'];

async function prepareScene(count: number, flags: string[] = []) {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-status-'));
  const all = ['--bcrypt-cost', '4', ...flags];
  const cluster = await TestCluster.prepare({ engine: 'etcd', count, flags: all });
  onTestFinished(async () => {
    await cluster.dispose();
    await rm(dir, { recursive: true, force: true });
  });
  const tls = new MutualTls(dir);
  const urls: string[] = [];
  for (const member of cluster.members) urls.push(await tls.addListener(member));
  const run = (args: string[], env: Variables = {}) => raftdeck(join(dir, 'data'), args, env);
  return { cluster, urls, certificates: tls.client('nobody').flags, run };
}

async function openScene(count: number, flags: string[] = []) {
  const scene = await prepareScene(count, flags);
  await scene.cluster.start();
  const leader = await scene.cluster.leader();
  const ctl = (...args: string[]) => etcdctl('--endpoints', leader.address, ...args);
  return { ...scene, leader, ctl };
}

describe.runIf(hasEtcd)('raftdeck status', inFull, () => {
  it('follows three members with TLS and a login until they lose their quorum', async () => {
    const { cluster, leader, urls, certificates, ctl, run } = await openScene(3);
    const ids = [...ctl('member', 'list').matchAll(/^\w+/gm)].map(([id]) => id);
    enableAuth(ctl);
    const env = { ...ROOT, ETCDCTL_ENDPOINTS: urls.join() };
    const flags = [...certificates, ...PATIENT];
    const status = (...args: string[]) => run(['status', ...flags, ...args], env);

    const healthy = await status();
    const [sentence, rows = '', alarms] = healthy.stdout.split('\n\n');
    expect(sentence).toMatch(new RegExp(`: 3 of 3 members respond, and ${leader.name} leads\\.$`));
    expect([healthy.code, alarms]).toEqual([0, expect.stringMatching(/^Alarms: none\n/)]);
    expect(rows).toMatch(/^NAME +ID +ROLE +ADDRESS +VERSION +SIZE +BEHIND\n/);
    for (const id of ids) {
      const row = `${id} +(leader|follower) +127\\S+ +3\\.\\S+ +\\d+ KiB +\\d+$`;
      expect(rows).toMatch(new RegExp(row, 'm'));
    }
    const listed = await run(['members', 'list', ...flags], env);
    const withoutFigures = (text: string) => text.trim().replace(/ +\d+ KiB +\d+$/gm, '');
    expect(withoutFigures(listed.stdout)).toBe(withoutFigures(rows));
    expect(await status('--user', 'somebody:word')).toMatchObject({ code: 0 });
    const rejected = { code: 1, stdout: expect.stringContaining('without a valid login') };
    expect(await status('--user', 'root:wrong')).toMatchObject(rejected);
    const lockedOut = JSON.parse((await status('--user', 'root:wrong', '--json')).stdout);
    expect(lockedOut).toMatchObject({ health: 'unknown', servesWrites: null });

    const [first, second] = cluster.others(leader);
    await first?.kill();
    const degraded = await status('--json');
    const { members, ...verdict } = JSON.parse(degraded.stdout);
    expect([degraded.code, verdict]).toMatchObject([0, { servesWrites: true, alarms: [] }]);
    const down = { name: first?.name, role: 'down', version: null, entriesBehind: null };
    expect(members).toContainEqual(expect.objectContaining(down));

    await second?.kill();
    const lost = await run(['status', ...certificates, '--json'], env);
    expect([lost.code, JSON.parse(lost.stdout).servesWrites]).toEqual([1, false]);
    const alone = ['--endpoints', urls[cluster.members.indexOf(leader)] ?? ''];
    expect(await status(...alone)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^The cluster .*has no (leader|(working )?quorum)/),
    });
  }, 120_000);

  it('confirms the quorum while one of the given members hangs', async () => {
    const { cluster, leader, run } = await openScene(3);
    const [frozen, other] = cluster.others(leader);
    const urls = [frozen, other, leader].map((member) => member?.clientUrl);
    frozen?.signal('SIGSTOP');
    onTestFinished(() => frozen?.signal('SIGCONT'));
    const { code, stdout } = await run(['status', '--endpoints', urls.join(), '--json']);
    expect([code, JSON.parse(stdout).servesWrites]).toEqual([0, true]);
  }, 120_000);

  it('exits with 1 and names the alarm if the database is full', async () => {
    const scene = await openScene(3, ['--quota-backend-bytes', '1000000']);
    const { leader, urls, certificates, ctl, run } = scene;
    const fill = async () => {
      for (let i = 0; i < 100; i++) await leader.client.put(`/${i}`, 'x'.repeat(200_000));
    };
    await expect(fill()).rejects.toThrow('space exceeded');
    enableAuth(ctl);
    const args = ['status', '--endpoints', urls.join(), ...certificates, ...PATIENT];
    const { code, stdout } = await run(args, ROOT);
    expect(stdout).toMatch(/cannot serve writes because of NOSPACE.*\nAlarms: NOSPACE on \w/s);
    expect(code).toBe(1);
  }, 120_000);

  it('gives no verdict and names no leader through a learner', async () => {
    const { cluster, ctl, run } = await openScene(1);
    const learner = await addLearner(cluster.members);
    onTestFinished(() => learner.dispose());
    const status = (url: string, ...more: string[]) =>
      run(['status', '--endpoints', url, ...PATIENT, ...more]);
    const listed = { code: 0, stdout: expect.stringMatching(/ learner +127/) };
    expect(await status(cluster.at(0).clientUrl)).toMatchObject(listed);
    const alone = await status(learner.clientUrl, '--json');
    const noVerdict = { health: 'unknown', leader: null, servesWrites: null };
    expect([alone.code, JSON.parse(alone.stdout)]).toMatchObject([1, noVerdict]);
    enableAuth(ctl);
    const refused = await run(['status', '--endpoints', learner.clientUrl, '--json'], ROOT);
    const unknown = { servesWrites: null, members: [{ role: 'learner' }] };
    expect([refused.code, JSON.parse(refused.stdout)]).toMatchObject([1, unknown]);
  }, 120_000);

  it('exits with 1 through a learner whose only voter is dead', async () => {
    const { cluster, run } = await openScene(1);
    const learner = await addLearner(cluster.members);
    onTestFinished(() => learner.dispose());
    await cluster.kill();
    const { code, stdout } = await run(['status', '--endpoints', learner.clientUrl, ...PATIENT]);
    expect([code, stdout]).toEqual([1, expect.stringContaining('through a learner')]);
    expect(stdout).not.toContain('leads');
  }, 120_000);

  it('finishes the checks of a healthy cluster, and prints the sentence of clusters status and doctor', async () => {
    // An old etcd would have findings of its own.
    const member = await startMember('raftdeck');
    const dir = tempDir();
    onTestFinished(async () => {
      await member.dispose();
      removeDir(dir);
    });
    const run = (args: string[]) => raftdeck(dir, args);
    const at = ['--endpoints', member.clientUrl];
    const { stdout } = await run(['status', ...at, '--json']);
    expect(JSON.parse(stdout).health).toBe('healthy');
    for (const command of [['status'], ['clusters', 'status'], ['doctor']]) {
      const [sentence] = (await run([...command, ...at])).stdout.split('\n');
      expect(sentence).toBe(
        `The cluster is healthy: 1 of 1 member responds, and ${member.name} leads.`,
      );
    }
  }, 120_000);

  it('names a missing client certificate as the other commands do, without waiting', async () => {
    const { urls, certificates, run } = await openScene(1);
    const ca = certificates.slice(0, 2);
    const flags = ['--endpoints', urls.join(), ...ca, '--dial-timeout', '10m'];
    for (const command of [['status'], ['clusters', 'status'], ['doctor'], ['keys', 'get', '/a']]) {
      const { code, stdout, stderr } = await run([...command, ...flags]);
      expect(code).not.toBe(0);
      expect(stdout + stderr).toMatch(/requires a client certificate.*--cert FILE --key FILE/s);
    }
  }, 120_000);

  it('exits with 1 with --all-members until a killed member is back', async () => {
    const { cluster, leader, run } = await openScene(3);
    const [follower] = cluster.others(leader);
    const urls = cluster.members.map(({ clientUrl }) => clientUrl).join();
    const status = (...more: string[]) => run(['status', '--endpoints', urls, ...more]);
    await follower?.kill();
    expect((await status(...PATIENT)).code).toBe(0);
    const missing = { code: 1, stderr: expect.stringContaining(`serving: ${follower?.name}\n`) };
    expect(await status('--all-members')).toMatchObject(missing);
    const waiting = status('--all-members', '--dial-timeout', '60s');
    await follower?.start();
    expect(await waiting).toMatchObject({ code: 0, stdout: expect.stringContaining('3 of 3') });
  }, 120_000);

  it.each([[['status']], [['keys', 'put', '/a', '1']]])(
    '%j waits for a server that starts within --dial-timeout',
    async (command) => {
      const { cluster, run } = await prepareScene(1);
      const args = [...command, '--endpoints', cluster.at(0).clientUrl];
      const startedAtMs = performance.now();
      expect((await run(args)).code).toBe(1);
      const failsWithinMs = performance.now() - startedAtMs;
      const waiting = run([...args, '--dial-timeout', '90s']);
      // The server starts only after a command that does not wait would have failed.
      expect(await Promise.race([waiting, setTimeout(2 * failsWithinMs, 'waits')])).toBe('waits');
      await cluster.start();
      expect(await waiting).toMatchObject({ code: 0 });
    },
    120_000,
  );

  it('uses ETCDCTL_USER for a saved connection, as clusters status does', async () => {
    const { cluster, leader, ctl, run } = await openScene(1);
    enableAuth(ctl);
    await run(['connections', 'add', 'prod', '--endpoints', leader.clientUrl], ROOT);
    const saved = JSON.parse((await run(['clusters', 'status', 'prod', '--json'])).stdout);
    const old = await run(['clusters', 'status', 'prod', '--json'], ROOT);
    expect(JSON.parse(old.stdout)).toMatchObject({ id: saved.id, leader: leader.name });
    expect((await run(['status', 'prod', ...PATIENT], ROOT)).stdout).toMatch(/^prod .* leads\./);
    const wrong = await run(['clusters', 'status', 'prod'], { ETCDCTL_USER: 'other:cluster' });
    expect(wrong).toMatchObject({ code: 1, stderr: expect.stringContaining('cannot log in') });

    await cluster.kill();
    const unreachable = { code: 1, stdout: expect.stringMatching(/^prod cannot be reached\./) };
    expect(await run(['status', 'prod'], ROOT)).toMatchObject(unreachable);
    expect(await run(['clusters', 'status', 'prod'], ROOT)).toMatchObject(unreachable);
    expect((await run(['members', 'list'], ROOT)).code).toBe(1);
  }, 120_000);
});

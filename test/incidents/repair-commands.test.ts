/** The commands that repair plans use, and their guards, on real etcd. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { findUnlisted } from '#services/members/unlisted-member.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { programPath } from '../support/programs/find.ts';
import { removeDir, tempDir } from '../support/tools.ts';
import { REPAIRED } from './conditions.ts';
import { damageFollower } from './incidents.ts';
import { ETCD_3_7, OLDER_ETCD, Scene, type SceneOptions } from './scene.ts';

/** Starts a cluster, and returns a function that runs a command on it. The arguments in `program` follow `--`. */
async function start(etcd: string | undefined, options: SceneOptions = {}) {
  const scene = await Scene.start({ ...options, command: [etcd as string] });
  const dir = tempDir();
  onTestFinished(() => removeDir(dir));
  const at =
    (selection: string) =>
    (line: string, program: string[] = []) =>
      runInProcess([
        ...`${line} ${selection}`.trim().split(' '),
        ...['--data-dir', join(dir, 'data')],
        ...(program.length > 0 ? ['--', ...program] : []),
      ]);
  const raise = (alarm: AlarmType, member: TestMember) =>
    scene.etcd.alarm({
      action: AlarmRequest_AlarmAction.ACTIVATE,
      memberID: BigInt(`0x${scene.idOf(member)}`),
      alarm,
    });
  return { scene, dir, at, run: at(`--endpoints ${scene.endpoints.join()}`), raise };
}

const linesOf = (text: string): unknown[] =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
const ends = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) });

describe.runIf(OLDER_ETCD && ETCD_3_7)('the commands of a repair', inFull, () => {
  it.each([
    ['an older etcd', OLDER_ETCD],
    ['etcd 3.7', ETCD_3_7],
  ])('replace a member whose data differs under both alarms, on %s', async (_, etcd) => {
    const { scene, dir, run, raise } = await start(etcd);
    const [wrong, sound] = scene.followers;
    await damageFollower(scene, (rows) => rows.toSpliced(20, 1));
    // The alarm blames a sound member, as that of etcd can.
    await raise(AlarmType.CORRUPT, sound);
    await raise(AlarmType.NOSPACE, wrong);

    expect(await run('storage disarm nospace --force')).toMatchObject(ends(1, 'CORRUPT alarm'));
    expect(await run('storage defragment --force')).toMatchObject(ends(1, 'evidence'));
    const differs = `the data of ${wrong.name} differs`;
    expect(await run('storage disarm corrupt --force')).toMatchObject(ends(1, differs));
    expect(await run(`members remove ${sound.name} --yes`)).toMatchObject(
      ends(1, `is ${wrong.name}`),
    );
    await expect(scene.put('/refused', 1)).rejects.toThrow();

    const nodes = `--node ${wrong.name} --node ${scene.idOf(sound)}`;
    const saved = await run(`backup ${nodes} --to ${dir}/evidence --json`);
    expect(saved.code, saved.stderr).toBe(0);
    expect(linesOf(saved.stdout)).toMatchObject([
      { node: wrong.name, keys: 99 },
      { node: sound.name, keys: 100 },
    ]);
    expect(readdirSync(join(dir, 'evidence'))).toHaveLength(2);

    await wrong.kill();
    expect(await run('storage disarm corrupt')).toMatchObject(ends(1, 'add --force'));
    expect(await run(`members remove ${wrong.name} --yes`)).toMatchObject({ code: 0 });
    expect(JSON.parse((await run('storage disarm CORRUPT --json')).stdout)).toEqual({
      alarm: 'CORRUPT',
      disarmed: [scene.idOf(sound)],
      remaining: ['NOSPACE'],
    });
    expect((await run('storage disarm nospace')).stdout).toBe('Disarmed the NOSPACE alarm\n');
    expect((await run('storage disarm nospace')).stdout).toContain('is not active');
    await raise(AlarmType.CORRUPT, wrong);
    expect((await run('storage disarm corrupt')).stdout).toBe('Disarmed the CORRUPT alarm\n');
    await scene.put('/accepted', 1);

    const fresh = (await TestCluster.prepare({ engine: 'etcd', command: [etcd as string] })).at(0);
    onTestFinished(() => fresh.dispose());
    const added = await run(`members add --peer-urls ${fresh.peerUrl} --name fresh --json`);
    const { settings } = JSON.parse(added.stdout);
    fresh.setFlag('name', settings.ETCD_NAME);
    fresh.setFlag('initial-cluster', settings.ETCD_INITIAL_CLUSTER);
    fresh.setFlag('initial-cluster-state', settings.ETCD_INITIAL_CLUSTER_STATE);
    await fresh.start();
    expect((await run(`members promote ${fresh.peerUrl}`)).stdout).toContain('Promoted fresh');
    expect((await run('members move-leader fresh')).code).toBe(0);
    expect(await fresh.leads()).toBe(true);
  });

  it('change no membership that would stop the cluster, or that its deployment manages', async () => {
    const { scene, run } = await start(ETCD_3_7, { count: 1 });
    const urls = `--peer-urls http://${await closedEndpoint()}`;
    expect(await run(`members update m0 ${urls}`)).toMatchObject(ends(1, 'add --force'));
    expect(await run('members update m0')).toMatchObject(ends(2, '--peer-urls'));
    expect(await run(`members add ${urls} --deployment k3s`)).toMatchObject(
      ends(2, 'adds its own'),
    );
    const { members } = await scene.etcd.memberList();
    expect(members.map(({ peerURLs }) => peerURLs)).toEqual([[scene.leader.peerUrl]]);
  });

  it('save both sides of a split brain, although one side lists only itself', async () => {
    const { scene, dir, at } = await start(ETCD_3_7, { hasRelays: true });
    await REPAIRED['a split brain'].cause(scene);
    const [forced] = scene.followers;
    const run = at(`--endpoints ${forced.clientUrl},${scene.leader.clientUrl}`);
    const nodes = `--node ${forced.name} --node ${scene.leader.name} --node m9`;
    const saved = await run(`backup ${nodes} --to ${dir} --json`);
    expect(saved).toMatchObject(ends(1, 'there is no member m9\nhint: the members are m'));
    expect(linesOf(saved.stdout)).toMatchObject([
      { node: forced.name, keys: 1 },
      { node: scene.leader.name, keys: 20 },
      { node: 'm9', ok: false },
    ]);
    // Either side may have provided the command's member list, so the search for an unlisted member is checked too.
    const both = new EtcdConnection([forced.clientUrl, scene.leader.clientUrl]);
    onTestFinished(() => both.dispose());
    for (const member of [forced, scene.leader]) {
      const { name, clientUrl } = member;
      expect(await findUnlisted(both, name)).toEqual({
        name,
        clientUrl,
        memberId: scene.idOf(member),
      });
    }
  });

  it('defragment with the leader last, keep the history, and respect the guards', async () => {
    const { scene, dir, at, run } = await start(ETCD_3_7);
    const [first, second] = scene.followers;
    await scene.put('/a', 1);
    await scene.put('/a', 2);
    const { members } = JSON.parse((await run('storage defragment --json')).stdout);
    expect(members).toMatchObject([first, second, scene.leader].map(({ name }) => ({ name })));
    const old = await scene.etcd.range({ key: Buffer.from('/a'), revision: 2 });
    expect(old.kvs[0]?.value).toHaveLength(1);
    expect(await run('storage defragment --node m9')).toMatchObject(ends(1, 'the members are m0'));

    const status = [programPath('etcdctl'), 'snapshot', 'save', join(dir, 'one.db')];
    expect((await run(`exec --node ${second.name}`, status)).code).toBe(0);
    // The member is found at its advertised address, although only the leader's is given.
    const viaLeader = at(`--endpoints ${scene.leader.clientUrl}`);
    const isOwn = ['sh', '-c', `test "$ETCDCTL_ENDPOINTS" = ${first.clientUrl}`];
    expect((await viaLeader(`exec --node ${first.name}`, isOwn)).code).toBe(0);

    await run('connections add prod --require-confirmation');
    const prod = at('--cluster prod');
    const one = `storage defragment --node ${first.name}`;
    for (const line of [one, `members remove ${first.name} --yes`]) {
      expect(await prod(line)).toMatchObject(ends(1, '--confirm'));
    }
    expect(await viaLeader('exec', isOwn)).toMatchObject(ends(125, '--confirm prod'));
    await second.kill();
    expect(await prod(`${one} --confirm prod`)).toMatchObject(ends(1, 'add --force'));
    expect((await prod(`${one} --confirm prod --force`)).stdout).toMatch(
      /^Defragmented m\d: .+\n$/,
    );
    await at('')('connections edit prod --read-only --confirm prod');
    for (const line of ['storage disarm corrupt', `members move-leader ${first.name}`, one]) {
      expect(await prod(`${line} --confirm prod`)).toMatchObject(ends(1, 'read-only'));
    }

    await first.kill();
    const alone = await prod(`backup --node ${first.name} --node ${scene.leader.name} --to ${dir}`);
    expect(alone).toMatchObject(ends(1, `No snapshot of ${first.name} was saved`));
    expect(alone.stdout).toContain(`from ${scene.leader.name}`);
  });
});

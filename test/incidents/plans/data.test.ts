import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { hasSshd } from '#remote/testing/sshd.ts';
import { removeMember } from '#services/testing/members.ts';
import type { TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { REPAIRED, stage } from '../conditions.ts';
import { damageFollower } from '../incidents.ts';
import { ETCD_3_7, OLDER_ETCD, Scene } from '../scene.ts';
import { Operator, REJOIN } from './operator.ts';

const idOf = (scene: Scene, member: TestMember) => BigInt(`0x${scene.idOf(member)}`);
const loseKey = (scene: Scene) => damageFollower(scene, (rows) => rows.toSpliced(20, 1));

function raise(scene: Scene, alarm: AlarmType, member: TestMember): Promise<unknown> {
  const action = AlarmRequest_AlarmAction.ACTIVATE;
  return scene.etcd.alarm({ action, memberID: idOf(scene, member), alarm });
}

async function expectAllKeys({ cluster }: Scene): Promise<void> {
  for (const { client } of cluster.members) expect((await client.local('/key/')).size).toBe(100);
}

describe.runIf(OLDER_ETCD && ETCD_3_7)('the plan repairs', inFull, () => {
  test('diverged data while another member is down', async () => {
    const scene = await Scene.start();
    await loseKey(scene);
    await scene.followers[1].kill();
    const operator = new Operator(scene.cluster.members);
    const flags = `--hash --endpoints ${scene.endpoints.join()}`;
    expect(await operator.follow({ flags })).toEqual([
      ...['save-snapshots', 'save-folders', 'start-member'],
      ...['save-snapshots', 'remove-member', 'set-aside', ...REJOIN],
    ]);
    expect(readdirSync(join(operator.shell.cwd, 'etcd-evidence'))).toHaveLength(5);
    await expectAllKeys(scene);
  });

  test("a diverged leader, given only that member's address", async () => {
    const scene = await Scene.start();
    const [wrong] = scene.followers;
    await loseKey(scene);
    const operator = new Operator(scene.cluster.members);
    const flags = `--endpoints ${wrong.clientUrl}`;
    await operator.shell.succeed(operator.shell.line(`members move-leader ${wrong.name} ${flags}`));
    expect(await operator.follow({ flags })).toEqual([
      ...['save-snapshots', 'move-leader', 'remove-member', 'set-aside'],
      ...REJOIN,
    ]);
    await expectAllKeys(scene);
  });

  test.runIf(hasSshd)(
    'CORRUPT with NOSPACE on an older etcd, on a read-only connection through SSH',
    async () => {
      const scene = await Scene.start({ command: [OLDER_ETCD as string] });
      await loseKey(scene);
      const operator = new Operator(scene.cluster.members);
      const { shell, writer } = operator;
      await until('a write is acknowledged', () => writer.hasWrittenSince(0));
      await raise(scene, AlarmType.NOSPACE, scene.leader);
      await raise(scene, AlarmType.CORRUPT, scene.followers[0]);
      const route = `${await shell.throughSsh()} --endpoints ${scene.followers[0].clientUrl}`;
      await shell.succeed(shell.line(`connections add far ${route} --read-only --no-test`));
      expect(await operator.follow({ flags: '--cluster far' })).toEqual([
        ...['save-snapshots', 'remove-member', 'set-aside', 'disarm-corrupt'],
        ...[...REJOIN, 'disarm-nospace'],
      ]);
      await expectAllKeys(scene);
    },
  );

  test.runIf(existsSync('/usr/bin/script'))(
    'a role that differs, with the password in a flag, on a terminal',
    async () => {
      const name = 'a role that differs on one member';
      const scene = await Scene.start(REPAIRED[name].options);
      const incident = await stage(name, scene);
      const operator = new Operator(scene.cluster.members, undefined, { user: scene.user });
      operator.shell.typedPassword = 'secret';
      const flags = `--endpoints ${scene.endpoints.join()} --user root:secret`;
      expect(await operator.follow({ incident, flags })).toEqual([
        'save-snapshots',
        'remove-member',
        'set-aside',
        ...REJOIN,
      ]);
      expect(operator.reports[0]?.notes).toEqual([
        expect.stringContaining('prompt for the password'),
      ]);
    },
  );

  test('the CORRUPT alarm of a removed member whose address is still given', async () => {
    const scene = await Scene.start();
    const [removed, other] = scene.followers;
    const operator = new Operator([scene.leader, other]);
    await raise(scene, AlarmType.CORRUPT, removed);
    await removeMember(scene.etcd, idOf(scene, removed));
    await removed.kill();
    const taken = await operator.follow({
      flags: `--endpoints ${scene.endpoints.join()}`,
      hands: { 'drop-address': () => {}, 'add-voter': () => {} },
    });
    expect(taken).toEqual(['drop-address', 'save-snapshots', 'disarm-corrupt', 'add-voter']);
  });
});

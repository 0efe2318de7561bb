/** Plans that change a member's stored configuration or its entry in the member list. */
import { describe, expect, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { inFull } from '../../support/full.ts';
import { url } from '../../support/tools.ts';
import { ETCD_3_7, OLDER_ETCD, Scene } from '../scene.ts';
import { Operator } from './operator.ts';

const VERSIONS = [
  ['an older etcd', OLDER_ETCD],
  ['etcd 3.7', ETCD_3_7],
] as const;

describe.runIf(OLDER_ETCD && ETCD_3_7).each(VERSIONS)(
  'on %s, the plan repairs',
  inFull,
  (_, etcd) => {
    async function start(count = 3) {
      const scene = await Scene.start({ count, command: [etcd as string] });
      const operator = new Operator(scene.cluster.members);
      await until('a write is acknowledged', () => operator.writer.hasWrittenSince(0));
      return { scene, operator };
    }

    test('the loss of two members, and leaves no forced start behind', async () => {
      const { scene, operator } = await start();
      await Promise.all(scene.followers.map((member) => member.kill()));
      const hands = { 'start-member': () => {}, ...operator.lastResortOn(scene.leader) };
      const causes = ['no-quorum', ...scene.followers.map(({ name }) => `member-down ${name}`)];
      const incident = etcd === ETCD_3_7 ? { name: 'a lost quorum', scene, causes } : undefined;
      const taken = await operator.follow({ incident, hands });
      expect(taken.slice(-4)).toEqual([
        'save-survivors',
        'force-new-cluster',
        'end-forced-start',
        'rejoin-others',
      ]);
    });

    test('a cluster that was grown from a member that still has --force-new-cluster', async () => {
      const { scene, operator } = await start();
      await Promise.all(scene.followers.map((member) => member.kill()));
      await scene.leader.kill('SIGTERM');
      scene.leader.setFlag('force-new-cluster', true);
      await scene.leader.start();
      for (const member of scene.followers) await operator.replace(member, scene.leader);
      expect(await operator.follow()).toEqual(['end-forced-start']);
      expect(operator.reports[0]?.findings).toMatchObject([
        { id: 'forced-start', member: scene.leader.name },
      ]);
    });

    test('a replacement whose learner has not been started, by completing it', async () => {
      const { scene, operator } = await start();
      const [member] = scene.followers;
      const { shell } = operator;
      const flags = `--endpoints ${scene.endpoints.join()}`;
      await shell.succeed(shell.line(`members remove ${member.name} --yes ${flags}`));
      await operator.setAside(member);
      await shell.succeed(shell.line(`members add --peer-urls ${member.peerUrl} ${flags}`));
      const taken = await operator.follow({
        hands: { 'start-added': (_, { text }) => operator.join(member, text) },
      });
      expect(taken).toEqual(['start-added', 'promote-member']);
    });

    test.each([3, 1])('a changed peer address among %i members', async (count) => {
      const { scene, operator } = await start(count);
      const member = scene.followers[0] ?? scene.leader;
      const [moved] = (await freePorts(1)).map(url) as [string];
      await member.kill('SIGTERM');
      member.setFlag('listen-peer-urls', moved);
      member.setFlag('initial-advertise-peer-urls', moved);
      await member.start();
      expect(await operator.follow()).toEqual(['update-member']);
      expect(operator.reports[0]?.findings).toMatchObject([
        { id: 'peer-url', member: member.name },
      ]);
      const { members } = await scene.etcd.memberList();
      expect(members.flatMap(({ peerURLs }) => peerURLs)).toContain(moved);
    });
  },
);

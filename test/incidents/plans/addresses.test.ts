/** Plans for addresses that lead to the wrong server, or that clients cannot use. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { closedEndpoint, freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { hasSshd } from '#remote/testing/sshd.ts';
import { addMember } from '#services/testing/members.ts';
import type { TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { url } from '../../support/tools.ts';
import { issue, withCertificates } from '../certificates.ts';
import {
  balance,
  CONNECTIONS_UNTIL_LOW,
  holdConnections,
  stage,
  withDescriptorLimit,
} from '../conditions.ts';
import { ETCD_3_7, OLDER_ETCD, Scene } from '../scene.ts';
import { type Hand, Operator, REJOIN } from './operator.ts';
import { WRITTEN } from './writer.ts';

function filesIn({ shell }: Operator, folder: string): string[] {
  return readdirSync(join(shell.cwd, folder)).map((name) => join(folder, name));
}

function awaitWrites({ client }: TestMember): Promise<unknown> {
  return until('a write has arrived', async () => (await client.local(WRITTEN)).size > 0);
}

describe.runIf(OLDER_ETCD && ETCD_3_7 && hasSshd)('the plan repairs', inFull, () => {
  test.each([
    ['directly on etcd 3.7', ETCD_3_7, false],
    ['through SSH on an older etcd', OLDER_ETCD, true],
  ])('a split brain, and keeps the writes of both sides, %s', async (_, etcd, isTunnelled) => {
    const scene = await Scene.start({ hasRelays: true, command: [etcd as string] });
    const [forced] = scene.followers;
    const incident = await stage('a split brain', scene);
    const operator = new Operator(scene.cluster.members);
    const { shell, writer } = operator;
    await awaitWrites(forced);
    const direct = `--endpoints ${scene.endpoints.join()}`;
    if (isTunnelled) {
      const route = await shell.throughSsh();
      await shell.succeed(shell.line(`connections add far ${direct} ${route} --no-test`));
    }
    const taken = await operator.follow({
      incident: isTunnelled ? undefined : incident,
      flags: isTunnelled ? '--cluster far' : direct,
      hands: {
        'keep-apart': () => {},
        'move-clients': () => writer.avoid(forced.clientUrl),
        'copy-writes': () => {
          const file = filesIn(operator, 'etcd-evidence').find((one) => one.includes(forced.name));
          return operator.copyWrites(file ?? '', scene.leader.clientUrl);
        },
        reconnect: () => scene.network.cutWhere(() => false),
      },
    });
    expect(taken).toEqual([
      ...['keep-apart', 'move-clients', 'save-snapshots', 'set-aside', 'remove-force-flag'],
      ...['copy-writes', 'remove-member', 'reconnect', ...REJOIN],
    ]);
    expect((await forced.client.local('/majority/')).size).toBe(20);
  });

  test('a wiped member that formed its own cluster, and keeps the writes to it', async () => {
    const scene = await Scene.start();
    const [wiped] = scene.followers;
    const incident = await stage('a wiped member that formed its own cluster', scene);
    const operator = new Operator(scene.cluster.members);
    await awaitWrites(wiped);
    const file = join(`${wiped.dataDir}.aside`, 'member', 'snap', 'db');
    const hands = { 'copy-writes': () => operator.copyWrites(file, scene.leader.clientUrl) };
    expect(await operator.follow({ incident, hands })).toEqual([
      ...['set-aside', 'copy-writes', 'remove-member'],
      ...REJOIN,
    ]);
  });

  test('two clusters behind one address', async () => {
    const scenes = await Promise.all([Scene.start({ count: 1 }), Scene.start({ count: 1 })]);
    const [right, wrong] = scenes.map(({ leader }) => leader) as [TestMember, TestMember];
    const [address] = (await freePorts(1)).map(url) as [string];
    const backends = [wrong.clientUrl, right.clientUrl];
    await balance(backends, address);
    const operator = new Operator([right], [address]);
    const { shell, writer } = operator;
    await awaitWrites(wrong);
    const hands = {
      'choose-cluster': async () => {
        backends.shift();
        await writer.avoid(address);
        writer.resume();
      },
      'save-each-cluster': () =>
        shell.succeed(shell.line(`backup --endpoints ${wrong.clientUrl} --to other`)),
      'copy-writes': () => operator.copyWrites(filesIn(operator, 'other')[0] ?? '', address),
    };
    expect(await operator.follow({ hands })).toEqual(Object.keys(hands));
  });

  test('an expiring and a wrong certificate, and a learner, with TLS and a password', async () => {
    const scene = await withCertificates([{ daysLeft: 1 }, { host: 'other.example' }, {}]);
    await addMember(scene.etcd, `http://${await closedEndpoint()}`, 'learner');
    enableAuth((...args) => etcdctl('--endpoints', scene.leader.clientUrl, ...args));
    const user = { name: 'root', password: 'secret' };
    const operator = new Operator(scene.cluster.members, undefined, { user });
    operator.shell.env.ETCDCTL_PASSWORD = user.password;
    const renew = ([member]: TestMember[]) => member && issue(member, 'server');
    const { shell } = operator;
    const flags = `--endpoints ${scene.endpoints.join()} --cacert ${scene.ca} --user root`;
    const hands: Record<string, Hand> = {
      'renew-certificate': renew,
      'replace-certificate': renew,
      // Nothing listens at the learner's address, so the operator gives it up.
      'start-added': (_, { members }) =>
        shell.succeed(shell.line(`members remove ${members} --yes ${flags}`)),
    };
    expect(await operator.follow({ flags, hands })).toEqual(Object.keys(hands));
  });

  test('too many connections to one member, and a wrong advertised URL on another', async () => {
    const [closed] = (await freePorts(1)).map(url) as [string];
    const scene = await Scene.start({
      command: withDescriptorLimit(),
      advertise: (i, urls) => (i === 1 ? closed : (urls[i] as string)),
    });
    const operator = new Operator(scene.cluster.members);
    const taken = await operator.follow({
      hands: {
        'free-descriptors': await holdConnections(scene.cluster.at(0), CONNECTIONS_UNTIL_LOW),
        'advertise-url': (members, { text }) => {
          const advertised = /such as (\S+)\./.exec(text)?.[1] ?? '';
          return operator.restart(members, (one) =>
            one.setFlag('advertise-client-urls', advertised),
          );
        },
      },
    });
    expect(taken).toEqual(['free-descriptors', 'advertise-url']);
  });
});

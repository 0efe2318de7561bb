/** The diagnosis with limited access: older versions, restricted users, and metrics on another port. */
import { describe, expect, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { causesOf } from '#services/diagnosis/testing/recordings.ts';
import { findServer } from '../matrix/servers.ts';
import { inFull } from '../support/full.ts';
import { url } from '../support/tools.ts';
import { fillTo, MIB } from './incidents.ts';
import { ETCD_3_7, raftdeckJson, Scene } from './scene.ts';

describe('a restricted user', inFull, () => {
  // 3.6.11 reports its status only to root.
  for (const name of ['installed', '3.5.37', '3.6.11', '3.7.4', 'raftdeck']) {
    const server = findServer(name);
    test.skipIf(server === undefined)(
      `gets a diagnosis of ${name}, also without a quorum`,
      async () => {
        const scene = await Scene.start({ command: server?.command, flags: ['--bcrypt-cost=4'] });
        enableAuth((...args) => etcdctl('--endpoints', scene.leader.clientUrl, ...args));
        const user = ['--user', 'somebody:word'];
        const healthy = await scene.doctor(...user);
        expect(healthy).toMatchObject({ code: 0, findings: [] });
        const passed = healthy.checks
          .filter(({ result }) => result === 'passed')
          .map(({ id }) => id);
        expect(passed).toEqual(
          expect.arrayContaining(['member-stalled', 'quota', 'unsafe-version']),
        );

        await Promise.all(scene.followers.map((member) => member.kill()));
        const lost = await scene.doctor(...user);
        expect(lost, JSON.stringify(lost)).toMatchObject({ code: 1, health: 'noQuorum' });
        expect(lost.findings.map(({ id }) => id)).toEqual([
          'no-quorum',
          'member-down',
          'member-down',
        ]);
      },
    );
  }
});

describe.skipIf(ETCD_3_7 === undefined)('limited access', inFull, () => {
  const server = findServer('3.5.37');
  test.skipIf(server === undefined)(
    'needs the metrics address to see the quota of etcd 3.5',
    async () => {
      const [http, metrics] = (await freePorts(2)).map(url) as [string, string];
      const flags = [
        `--quota-backend-bytes=${8 * MIB}`,
        `--listen-client-http-urls=${http}`,
        `--listen-metrics-urls=${metrics}`,
      ];
      const scene = await Scene.start({ command: server?.command, count: 1, flags });
      await fillTo(scene, scene.leader, 0.85 * 8 * MIB);
      const [blind, sighted] = await Promise.all([
        scene.doctor(),
        scene.doctor('--metrics-endpoints', metrics),
      ]);
      expect(blind.findings).toEqual([]);
      expect(blind.checks).toContainEqual({ id: 'quota', result: 'skipped' });
      expect(blind.skipped).toContainEqual({
        id: 'quota',
        member: 'm0',
        reason: expect.stringMatching(/metrics/),
      });
      expect(causesOf(sighted.findings)).toEqual(['quota m0']);
    },
  );

  test('lists the members behind one forwarded port as not examined', async () => {
    const scene = await Scene.start({ isForwarded: true });
    const [seen, unseen] = scene.followers;
    scene.endpoints = [seen.clientUrl];
    const { code, findings, skipped, examined } = await scene.doctor();
    expect(examined).toEqual({ examined: 1, total: 3 });
    expect({ code, findings }).toEqual({ code: 0, findings: [] });
    expect(skipped).toContainEqual(
      expect.objectContaining({ id: 'member-stalled', member: unseen.name }),
    );
  });

  test('reports an endpoint at which no member listens', async () => {
    const scene = await Scene.start({ count: 1 });
    const [closed] = (await freePorts(1)).map(url) as [string];
    const endpoints = [...scene.endpoints, closed].join();
    const { findings } = await raftdeckJson('clusters', 'status', '--endpoints', endpoints);
    expect(findings).toMatchObject([
      {
        id: 'stale-endpoint',
        member: null,
        evidence: { summary: expect.stringContaining(closed) },
      },
    ]);
  });

  test('clusters status waits until it can report a lost quorum', async () => {
    const scene = await Scene.start();
    await Promise.all(scene.followers.map((member) => member.kill()));
    const status = await raftdeckJson('clusters', 'status', '--endpoints', scene.endpoints.join());
    expect(status).toMatchObject({ code: 1, health: 'noQuorum' });
    expect(status.findings[0]).toMatchObject({ id: 'no-quorum', member: null });
  });
});

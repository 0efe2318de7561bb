/** Tests membership changes on a remote cluster, and etcd's responses to them. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestCluster, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import type { App } from '../app/app.ts';
import { openApp, TestClient } from '../testing/client.ts';
import { addMember } from '../testing/members.ts';

/** For members that are never started. */
const nowhere = async () => `http://${await closedEndpoint()}`;

describe.skipIf(!hasEtcd)('member administration of a remote cluster', inFull, () => {
  let dir: string;
  let app: App;
  let client: TestClient;
  let clusterId: string;
  let members: TestMember[];
  let etcd: EtcdConnection;

  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-remote-members-'));
    members = (await TestCluster.start({ engine: 'etcd', count: 2 })).members;
    const endpoints = members.map(({ clientUrl }) => clientUrl);
    etcd = new EtcdConnection(endpoints);
    app = await openApp(dir);
    client = new TestClient(app);
    clusterId = (await client.call('clusters.addRemote', { name: 'far', endpoints })).id;
    client.open('cluster.overview', { clusterId });
    const isKnown = ({ leader }: { leader: string | null }) => leader !== null;
    await client.overviewWhere(clusterId, isKnown, 'it has a leader');
  });
  afterAll(async () => {
    etcd?.dispose();
    await app?.close();
    await Promise.all((members ?? []).map((member) => member.dispose()));
    await rm(dir, { recursive: true, force: true });
  });

  /** Returns the error of a rejected change, and checks that it does not report an unknown outcome. */
  async function refusal(change: Promise<unknown>): Promise<unknown> {
    const error = await change.then(
      () => 'done',
      (thrown: unknown) => thrown,
    );
    expect(JSON.stringify(error)).not.toContain('applied');
    return error;
  }

  /** Waits until both members have applied the last change, because each serves the member list from its own state. */
  async function appliedEverywhere(): Promise<void> {
    await Promise.all(members.map(({ clientUrl }) => etcd.memberListAt(clientUrl)));
  }

  it('adds a learner, and refuses to update its peer URLs if etcd would make it a voter', async () => {
    const added = await client.call('members.add', { clusterId, peerUrls: [await nowhere()] });
    await appliedEverywhere();
    const table = await client.call('members.list', { clusterId });
    const isSpoiled = await etcd.mayBe('learnerUpdateMakesVoter');
    expect(table).toMatchObject({ isLearnerUrlFixed: isSpoiled });
    const { version } = await etcd.status(members[0]?.clientUrl ?? '');
    const isForgotten = /^3\.5\.([1-9]|1\d)$/.test(version);
    expect(table.promotionRisks).toEqual(isForgotten ? ['upgrade'] : []);
    const update = { clusterId, id: added.id, peerUrls: [await nowhere()] };
    if (isSpoiled) {
      expect(await refusal(client.call('members.update', update))).toMatchObject({
        code: 'Unsupported',
        hint: expect.stringContaining('add it again'),
      });
    } else {
      await client.call('members.update', update);
      await appliedEverywhere();
    }
    const { members: found } = await etcd.memberList();
    expect(found.filter(({ isLearner }) => isLearner)).toHaveLength(1);
  });

  it('explains why etcd rejects a membership change', async () => {
    const { members: rows } = await client.call('members.list', { clusterId });
    const learner = rows.find(({ isLearner }) => isLearner);
    const voter = rows.find(({ isLearner }) => !isLearner);
    const taken = { clusterId, peerUrls: voter?.peerUrls ?? [] };
    expect(await refusal(client.call('members.add', taken))).toMatchObject({
      code: 'AlreadyExists',
    });
    const second = { clusterId, peerUrls: [await nowhere()] };
    expect(await refusal(client.call('members.add', second))).toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('maximum number of learners'),
    });
    const early = { clusterId, id: learner?.id ?? '', insist: true };
    expect(await refusal(client.call('members.promote', early))).toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining(`members are unreachable: ${learner?.id}`),
    });
    const again = { clusterId, id: voter?.id ?? '', insist: true };
    expect(await refusal(client.call('members.promote', again))).toMatchObject({
      message: expect.stringContaining('already a voting member'),
    });
    await client.call('members.remove', { clusterId, id: learner?.id ?? '' });
  });

  it('explains a rejection because too few voters have started', inFull, async () => {
    await addMember(etcd, await nowhere(), 'voter');
    await appliedEverywhere();
    const { members: rows } = await client.call('members.list', { clusterId });
    const started = rows.find(({ name }) => name === 'm1');
    const remove = { clusterId, id: started?.id ?? '', insist: true };
    expect(await refusal(client.call('members.remove', remove))).toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('have ever started'),
    });
    const add = { clusterId, peerUrls: [await nowhere()], insist: true };
    expect(await refusal(client.call('members.add', add))).toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('members are unreachable'),
    });
  });
});

/** Tests "Back up now", which runs the built command against the app. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { ControlServer } from '#hosts/control/server.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { requireBuild, tempDir } from './raftdeck.ts';

async function start() {
  requireBuild();
  const dir = await tempDir();
  const [dataDir, folder] = [join(dir, 'data'), join(dir, 'my backups')];
  const member = await startMember('etcd');
  const app = await openApp(dataDir);
  const control = await ControlServer.open(app, dataDir, silentLogger);
  onTestFinished(async () => {
    await control?.close();
    await app.close();
    await member.dispose();
  });
  const client = new TestClient(app);
  const ctl = (...args: string[]) => etcdctl('--endpoints', member.clientUrl, ...args);
  ctl('put', '/a', '1');
  const connect = async (user?: { name: string; password: string }) => {
    const profile = { name: user?.name ?? 'shop', endpoints: [member.clientUrl], user };
    return (await client.call('clusters.addRemote', profile)).id;
  };
  const backUp = async (clusterId: string) => {
    await client.call('backups.run', { clusterId, folder });
    return client.call('backups.status', { clusterId });
  };
  return { member, folder, ctl, connect, backUp };
}

describe.skipIf(!hasEtcd)('backups.run', inFull, () => {
  it('does not propose the backup of a wiped cluster for a restore', async () => {
    const { member, folder, connect, backUp } = await start();
    const clusterId = await connect();
    const { last } = await backUp(clusterId);
    await member.kill();
    await rm(member.dataDir, { recursive: true });
    await member.start();
    const status = await backUp(clusterId);
    expect(status.last).toEqual(last);
    expect(status.warning?.message).toContain('wiped or restored');
    expect(status.warning?.acceptCommand).not.toContain('--keep');
    expect(await readdir(folder)).toHaveLength(2);
  });

  it("uses the app's password, and reports a user who may not take snapshots", async () => {
    const { ctl, connect, backUp } = await start();
    enableAuth(ctl);
    const denied = await backUp(await connect({ name: 'somebody', password: 'word' }));
    expect(denied.last).toBeNull();
    expect(denied.failure?.message).toMatch(/permission|root/);
    const saved = await backUp(await connect({ name: 'root', password: 'secret' }));
    expect(saved).toMatchObject({ last: { keep: null }, failure: null, isMissing: false });
  });
});

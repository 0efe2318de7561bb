/** Tests that `raftdeck exec` applies the protections of the cluster that is really at a connection's addresses. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { Cable } from '#services/testing/cable.ts';
import {
  removeDir,
  startMember,
  TestCluster,
  type TestMember,
  tempDir,
} from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { programPath } from '#test/support/programs/find.ts';
import { runInProcess } from './testing/in-process.ts';
import { runningApp } from './testing/running-app.ts';
import { raftdeck } from './testing/shell.ts';

const STARTED = 7;
const REFUSED = 125;
const PROGRAM = ['sh', '-c', `exit ${STARTED}`];

describe.runIf(hasEtcd)('raftdeck exec', () => {
  let prod: TestMember;
  let staging: TestMember;
  let dataDir = '';
  beforeAll(async () => {
    [prod, staging] = await Promise.all([startMember('etcd'), startMember('etcd')]);
  });
  afterAll(() => Promise.all([prod.dispose(), staging.dispose()]));

  const run = (line: string) => raftdeck(dataDir, line.split(' '));
  const protect = (url = prod.clientUrl) =>
    run(`connections add prod --endpoints ${url} --read-only`);
  const exec = (flags = '', program = PROGRAM) =>
    runInProcess([
      ...`exec --cluster staging${flags}`.split(' '),
      '--data-dir',
      dataDir,
      '--',
      ...program,
    ]);
  const outcome = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) });

  /** Saves the connection staging at forwarded ports, in a new data folder. */
  async function setUp(app: string, ports = 1): Promise<[Cable, ...Cable[]]> {
    dataDir = tempDir();
    const running = app === 'open' ? await runningApp(dataDir) : null;
    const cables = Array.from({ length: ports }, () => new Cable(staging.clientUrl));
    onTestFinished(async () => {
      await running?.close('stop');
      for (const cable of cables) cable.close();
      removeDir(dataDir);
    });
    const urls = await Promise.all(cables.map((cable) => cable.open()));
    expect((await run(`connections add staging --endpoints ${urls.join()}`)).code).toBe(0);
    return cables as [Cable, ...Cable[]];
  }

  describe.each(['closed', 'open'])('while the app is %s', (app) => {
    const tier = app === 'open' ? inFull : {};

    it('requires the name of a protected cluster behind a wrong forward', tier, async () => {
      const [forward] = await setUp(app);
      await protect();
      expect(await exec()).toMatchObject({ code: STARTED, stderr: '' });
      forward.redirect(prod.clientUrl);
      forward.cut();
      await prod.client.put('/app/k', 'v');
      const deletion = [programPath('etcdctl'), 'del', '--prefix', '/app/'];
      const refused = await exec('', deletion);
      expect(refused).toMatchObject(outcome(REFUSED, 'The cluster ID of staging changed'));
      expect(refused.stderr).toContain('add --confirm prod;');
      expect((await exec(' --confirm staging', deletion)).code).toBe(REFUSED);
      expect(etcdctl('--endpoints', prod.clientUrl, 'get', '/app/k')).toBe('/app/k\nv\n');
      expect(await exec(' --confirm prod')).toMatchObject(outcome(STARTED, 'changed'));
      // The new ID is saved now, so the connection is a known alias.
      expect(await exec(' --confirm staging')).toMatchObject({ code: STARTED, stderr: '' });
      forward.redirect(staging.clientUrl);
      forward.cut();
      expect((await exec()).code).toBe(STARTED);
    });

    it('accepts --distinct-from as a flag and as a saved setting', inFull, async () => {
      await setUp(app);
      await protect(staging.clientUrl);
      expect((await exec()).code).toBe(REFUSED);
      expect((await exec(' --distinct-from prod')).code).toBe(STARTED);
      await run('connections edit staging --distinct-from prod');
      expect((await exec()).code).toBe(STARTED);
    });

    it('checks every address, also if they lead to different clusters', inFull, async () => {
      const [forward] = await setUp(app, 2);
      forward.redirect(prod.clientUrl);
      expect(await exec()).toMatchObject(outcome(STARTED, 'different clusters'));
      await protect();
      expect(await exec()).toMatchObject(outcome(REFUSED, 'same cluster ID as prod'));
    });
  });

  it('needs a confirmation for a dead cluster only if a protected one is saved', async () => {
    const [forward] = await setUp('closed');
    forward.cut(true);
    expect(await exec()).toMatchObject({ code: STARTED, stderr: '' });
    await protect();
    expect(await exec()).toMatchObject(outcome(REFUSED, 'add --confirm staging'));
    expect((await exec(' --confirm staging')).code).toBe(STARTED);
    expect((await exec(' --confirm prod')).code).toBe(STARTED);
  });

  it('waits for a slow server if a protection depends on its ID', inFull, async () => {
    const [forward] = await setUp('closed');
    await protect();
    forward.redirect(prod.clientUrl);
    // The first survey gets no response.
    forward.muteNextConnection();
    expect(await exec(' --confirm staging')).toMatchObject(outcome(REFUSED, 'ID as prod'));
  });

  it('starts the program with a warning if one address hangs', inFull, async () => {
    const [forward] = await setUp('closed', 2);
    await protect();
    forward.mute();
    expect(await exec()).toMatchObject(outcome(STARTED, 'cannot check which cluster is at'));
  });

  it(
    'probes a protected connection again once another connection has a new ID',
    inFull,
    async () => {
      const [forward] = await setUp('open');
      const toProd = new Cable(prod.clientUrl);
      const restored = await startMember('etcd');
      onTestFinished(() => restored.dispose().finally(() => toProd.close()));
      await protect(await toProd.open());
      expect((await run('keys put k v --cluster staging')).code).toBe(0);
      for (const cable of [forward, toProd]) {
        cable.redirect(restored.clientUrl);
        cable.cut();
      }
      expect(await run('keys put k v --cluster staging')).toMatchObject(outcome(1, 'ID as prod'));
    },
  );

  it('identifies a cluster that has authentication and no quorum', inFull, async () => {
    const cluster = await TestCluster.start({
      engine: 'etcd',
      count: 3,
      flags: ['--bcrypt-cost=4'],
      fastElections: true,
    });
    onTestFinished(() => cluster.dispose());
    const { clientUrl } = cluster.at(0);
    const [forward] = await setUp('closed');
    await protect(clientUrl);
    enableAuth((...args) => etcdctl('--endpoints', clientUrl, ...args));
    await Promise.all(cluster.others(cluster.at(0)).map((member) => member.kill()));
    const metrics = async () => (await fetch(`${clientUrl}/metrics`)).text();
    await expect.poll(metrics, { timeout: 20_000 }).toContain('etcd_server_has_leader 0');
    forward.redirect(clientUrl);
    expect(await exec()).toMatchObject(outcome(REFUSED, 'same cluster ID as prod'));
    expect((await exec(' --confirm prod')).code).toBe(STARTED);
  });

  it(
    'stops a local cluster that a guarded connection leads to, but does not remove it',
    inFull,
    async () => {
      await setUp('open');
      expect((await run('clusters create dev --nodes 1')).code).toBe(0);
      const [url] = /http:\/\/127[\d.:]+/.exec((await run('clusters status dev')).stdout) ?? [];
      await run(`connections add alias --endpoints ${url} --require-confirmation`);
      expect(await run('clusters remove dev --yes')).toMatchObject(outcome(1, 'ID as alias'));
      expect((await run('nodes restart dev n1')).code).toBe(0);
      expect((await run('clusters stop dev')).code).toBe(0);
    },
  );
});

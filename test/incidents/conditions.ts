/** The set-ups of conditions that an open connection, or a single sample, does not show. Several test files use them. */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { MaintenanceService } from '#proto/etcd/rpc.ts';
import { MAX_WINDOW_BYTES } from '#remote/flow/receive-window.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import type { Command } from '#remote/testing/server.ts';
import { removeMember } from '#services/testing/members.ts';
import type { TestMember } from '../support/cluster.ts';
import { url } from '../support/tools.ts';
import { issue, withCertificates } from './certificates.ts';
import { rewriteBucket } from './incidents.ts';
import type { Incident, StagedIncident } from './name-causes.ts';
import { ETCD_3_7, type Report, Scene, type SceneOptions } from './scene.ts';

/** etcd then accepts 750 client connections. */
const DESCRIPTOR_LIMIT = 900;
/** Descriptors are low from 600. That leaves 150 for a member's files and peers, whose number varies with its election. */
export const CONNECTIONS_UNTIL_LOW = 600;
export const CONNECTIONS_UNTIL_EXHAUSTED = 770;

export const titled =
  (...titles: string[]) =>
  ({ findings }: Report) =>
    expect(findings.map(({ title }) => title)).toEqual(titles);

/** The tests in plans/ check the causes of these before they repair them. */
export const REPAIRED = {
  'a split brain': {
    options: { hasRelays: true },
    async cause(scene) {
      const [forced, other] = scene.followers;
      scene.network.cut(scene.idOf(forced), [scene.idOf(other), scene.idOf(scene.leader)]);
      await forced.kill();
      forced.setFlag('force-new-cluster', true);
      await forced.start();
      await until('the forced member accepts a write', () =>
        succeeds(forced.client.put('/minority', 'v')),
      );
      await scene.times(20, (i) => scene.put(`/majority/${i}`, 10));
      return ['split-brain'];
    },
  },
  'a member that waits for a quorum': {
    async cause(scene) {
      await scene.cluster.kill();
      await runWithoutQuorum(scene.leader);
      return ['no-quorum'];
    },
    check({ findings: [finding], health }, { leader, followers }) {
      expect(health).toBe('noQuorum');
      expect(finding?.evidence.summary).toContain(`${leader.clientUrl} accepts connections`);
      expect(finding?.evidence.summary).toContain(`${followers[0].clientUrl} refuses`);
    },
  },
  'a role that differs on one member': {
    options: { flags: ['--bcrypt-cost=4'] },
    async cause(scene) {
      const [member] = scene.followers;
      enableAuth((...args) => etcdctl('--endpoints', member.clientUrl, ...args));
      scene.user = { name: 'root', password: 'secret' };
      const moved = (value: Buffer) =>
        Buffer.from(value.toString('latin1').replaceAll('/app', '/zoo'), 'latin1');
      await rewriteBucket(member, 'authRoles', (rows) =>
        rows.map(({ key, value }) => ({ key, value: moved(Buffer.from(value)) })),
      );
      return [`auth-diverged ${member.name}`];
    },
    check: ({ findings }) => expect(findings[0]?.evidence.summary).toMatch(/: the role app\.$/),
  },
  'a wiped member that formed its own cluster': {
    cause: ({ followers: [member] }) => formOwnCluster(member),
  },
} satisfies Record<string, Incident>;

export const CONDITIONS = {
  'a member that waits for a quorum, seen through its metrics port': {
    async cause(scene) {
      await scene.cluster.kill();
      scene.endpoints = [scene.leader.clientUrl];
      scene.metricsEndpoints = (await freePorts(1)).map(url);
      scene.leader.setFlag('listen-metrics-urls', scene.metricsEndpoints.join());
      await runWithoutQuorum(scene.leader);
      return ['no-quorum'];
    },
    check: titled('No quorum, or cut off from it'),
  },
  'a restart of all members with expired peer certificates': {
    start: () => withCertificates([{ peer: {} }, {}, {}]),
    async cause({ cluster }) {
      await cluster.kill();
      for (const member of cluster.members) issue(member, 'peer', { daysLeft: -1 });
      await Promise.all(cluster.members.map(runWithoutQuorum));
      return ['no-quorum'];
    },
    check: titled('No member serves requests'),
  },
  'a restart of one member with an expired peer certificate': {
    start: () => withCertificates([{ peer: {} }, {}, {}]),
    async cause({ followers: [member] }) {
      await member.kill();
      issue(member, 'peer', { daysLeft: -1 });
      await runWithoutQuorum(member);
      return [`certificate-expiry ${member.name}`];
    },
  },
  'descriptors that are exhausted on one member and low on another': {
    start: () => Scene.start({ command: withDescriptorLimit() }),
    async cause({ followers: [exhausted, low] }) {
      await Promise.all([
        holdConnections(exhausted, CONNECTIONS_UNTIL_EXHAUSTED),
        holdConnections(low, CONNECTIONS_UNTIL_LOW),
      ]);
      return [`descriptors ${exhausted.name}`, `descriptors ${low.name}`];
    },
    check: titled('Member serves no new connections', 'File descriptors are running out'),
  },
  'three clusters behind one address': {
    start: () => behindOneAddress({}),
    cause: async () => ['mixed-clusters'],
  },
  'three servers with the same IDs behind one address': {
    async start() {
      // etcd derives its IDs from the peer URL, and a single member never dials it.
      const [peerUrl] = (await freePorts(1)).map(url) as [string];
      return behindOneAddress({ advertisePeer: async () => peerUrl });
    },
    cause: async () => ['mixed-clusters'],
  },
  'the address of a removed member': {
    async cause(scene) {
      const [removed] = scene.followers;
      await removeMember(scene.etcd, BigInt(`0x${scene.idOf(removed)}`));
      await removed.process.exit;
      return ['stale-endpoint', 'even-voters'];
    },
  },
  'members that all advertise one localhost URL': {
    options: { advertise: (_, urls) => urls[0]?.replace('127.0.0.1', 'localhost') as string },
    cause: async () => ['advertised-url m1', 'advertised-url m2'],
  },
  'a member that advertises a closed port': {
    async start() {
      const [closed] = (await freePorts(1)).map(url) as [string];
      return Scene.start({ advertise: (i, urls) => (i === 1 ? closed : (urls[i] as string)) });
    },
    cause: async () => ['advertised-url m1'],
  },
  'a wiped member whose address was not given': {
    cause(scene) {
      scene.endpoints = [scene.leader.clientUrl];
      return formOwnCluster(scene.followers[0]);
    },
  },
  "a member with another host's certificate": {
    start: () => withCertificates([{}, { host: 'other.example' }, {}]),
    cause: async () => ['wrong-certificate m1'],
    check: ({ findings }) => expect(findings[0]?.evidence.summary).toContain('other.example'),
  },
  'an intermediate CA and a peer certificate that expire soon': {
    start: () =>
      withCertificates([{ intermediate: { daysLeft: 5 } }, {}, { peer: { daysLeft: 5 } }]),
    cause: async () => ['certificate-expiry m0', 'certificate-expiry m2'],
  },
  'a follower whose packets are dropped': {
    options: { hasRelays: true },
    async cause(scene) {
      const [muted] = scene.followers;
      scene.network.muted = scene.idOf(muted);
      scene.keepWriting();
      return [`member-stalled ${muted.name}`];
    },
    check: titled("Member's messages do not reach the leader"),
  },
} satisfies Record<string, Incident>;

export async function stage(name: keyof typeof REPAIRED, scene: Scene): Promise<StagedIncident> {
  const { cause, check }: Incident = REPAIRED[name];
  return { name, scene, causes: await cause(scene), check };
}

function succeeds(action: Promise<unknown>): Promise<boolean> {
  return action.then(
    () => true,
    () => false,
  );
}

/** Kills a member every 7 s and starts it again. Resolves after the second kill, with a function that ends the loop. */
export async function crashLoop(scene: Scene, member: TestMember): Promise<() => Promise<void>> {
  let [kills, isOver] = [0, false];
  let restart = Promise.resolve();
  const crash = async () => {
    await member.kill();
    kills += 1;
    await sleep(1_000);
    member.run();
  };
  scene.repeat(async () => {
    if (!isOver) restart = crash();
    await restart;
  }, 6_000);
  await until('the member was killed twice', () => kills >= 2);
  return async () => {
    isOver = true;
    await restart;
    await member.waitUntilReady();
  };
}

/** Starts a member, and resolves once it listens. */
async function runWithoutQuorum(member: TestMember): Promise<void> {
  await member.run().process.waitForLog('serving peer traffic');
}

async function formOwnCluster(member: TestMember): Promise<string[]> {
  await member.kill();
  rmSync(member.dataDir, { recursive: true });
  await member.start('--initial-cluster', `${member.name}=${member.peerUrl}`);
  return [`member-foreign ${member.name}`];
}

export function withDescriptorLimit(): Command {
  return ['sh', '-c', `ulimit -n ${DESCRIPTOR_LIMIT} && exec "$0" "$@"`, ETCD_3_7 as string];
}

/** Opens idle client connections. Resolves with a function that closes them, as the end of the test also does. */
export async function holdConnections(member: TestMember, count: number): Promise<() => void> {
  const port = Number(new URL(member.clientUrl).port);
  const sockets = Array.from({ length: count }, () =>
    connect(port, '127.0.0.1').on('error', () => {}),
  );
  const release = () => {
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(release);
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  return release;
}

/** Forwards each TCP connection at `address` to the next of the backends, until the test ends. */
export async function balance(backends: readonly string[], address: string): Promise<void> {
  const sockets: Socket[] = [];
  let connections = 0;
  const server = createServer({ noDelay: true }, (near) => {
    const port = Number(new URL(backends[connections++ % backends.length] as string).port);
    const far = connect({ host: '127.0.0.1', port, noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.push(from);
      from
        .on('error', () => {})
        .once('close', () => to.destroy())
        .pipe(to);
    }
  });
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(Number(new URL(address).port), '127.0.0.1'), 'listening');
}

/** Starts three clusters of one member, each at another revision, behind a load balancer. Returns the first. */
async function behindOneAddress(options: SceneOptions): Promise<Scene> {
  const scenes = await Promise.all([0, 1, 2].map(() => Scene.start({ ...options, count: 1 })));
  for (const [i, scene] of scenes.entries())
    await scene.times(i, (k) => scene.put(`/key/${k}`, 10));
  const [address] = (await freePorts(1)).map(url) as [string];
  await balance(
    scenes.flatMap(({ endpoints }) => endpoints),
    address,
  );
  const first = scenes[0] as Scene;
  first.endpoints = [address];
  return first;
}

/** Starts a download that is never read, and then a defragmentation. Resolves with a function that ends the download. */
export async function blockDefragmentation(scene: Scene, member: TestMember): Promise<() => void> {
  // The snapshot must not fit into the window and the buffers of the connection.
  const count = Math.ceil(MAX_WINDOW_BYTES / 500_000) + 20;
  await scene.times(count, (i) => scene.put(`/big/${i}`, 500_000), 2);
  await member.client.get('/big/0');
  const channel = scene.etcd.openChannel(member.clientUrl);
  const download = channel.serverStream(MaintenanceService.snapshot, {}).on('error', () => {});
  const end = () => {
    download.cancel();
    channel.dispose();
  };
  onTestFinished(end);
  await once(download, 'readable');
  void succeeds(scene.etcd.defragment(member.clientUrl));
  const isRunning = async () => (await scene.metric(member, 'etcd_disk_defrag_inflight')) === 1;
  await until('the defragmentation has started', isRunning);
  return end;
}

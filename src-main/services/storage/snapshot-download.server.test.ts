/** Tests how a snapshot download affects the real etcd member that serves it. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { until } from '#base/testing/wait.ts';
import type { ClusterTraits } from '#contract/clusters/summary.ts';
import type { SnapshotItem } from '#contract/storage/storage.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { Cluster, type EquippedCluster } from '../clusters/cluster.ts';
import { openSnapshot } from './snapshot-download.ts';

const MIB = 1024 * 1024;
const traits: ClusterTraits = {
  name: 'far',
  engine: null,
  throwAway: false,
  readOnly: false,
  guarded: false,
  color: null,
  group: null,
};

/** A TCP proxy that stalls long responses until it is released. */
class StallingLine {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #stalled = new Set<Socket>();
  isFree = false;

  constructor(target: URL) {
    this.#server = createServer((near) => {
      const far = connect(Number(target.port), target.hostname);
      let bytes = 0;
      far.on('data', (data) => {
        near.write(data);
        bytes += data.length;
        if (bytes < MIB || this.isFree) return;
        this.#stalled.add(far);
        far.pause();
      });
      near.on('data', (data) => far.write(data));
      for (const [one, other] of [
        [near, far],
        [far, near],
      ] as const) {
        this.#sockets.add(one);
        one.on('error', () => {}).on('close', () => other.destroy());
      }
    });
  }

  get isStalled(): boolean {
    return this.#stalled.size > 0;
  }

  free(): void {
    this.isFree = true;
    for (const socket of this.#stalled) socket.resume();
  }

  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(this.#server.address() as { port: number }).port}`;
  }

  dispose(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

describe.skipIf(!hasEtcd)('a snapshot download', inFull, () => {
  let member: TestMember;
  let direct: EtcdConnection;
  let cluster: EquippedCluster;
  const rest: { dispose(): void }[] = [];

  beforeEach(async () => {
    member = await startMember('etcd');
    direct = new EtcdConnection([member.clientUrl]);
    for (let i = 0; i < 24; i++) {
      await direct.put({ key: Buffer.from(`k${i}`), value: Buffer.alloc(MIB, i) });
    }
  });
  afterEach(async () => {
    for (const one of rest.splice(0)) one.dispose();
    cluster?.dispose();
    direct?.dispose();
    await member?.dispose();
  });

  const inspect = async (endpoint: string) => {
    const times = { clock: systemClock, wallClockMs: Date.now };
    const profile = { id: 'far', endpoints: [endpoint], access: new Access() };
    cluster = await Cluster.remote(profile, () => traits, tmpdir(), times).equipped();
    rest.push(cluster.monitor.follow(() => {}));
    const isThere = () => {
      const [node] = cluster.monitor.overview().nodes;
      return (node?.reach === 'answers' && node.clientUrl === endpoint) || undefined;
    };
    await until('the member is known by this address', isThere);
  };
  const open = (push: (item: SnapshotItem) => void = () => {}) => {
    const ends: unknown[] = [];
    const sink = { push, end: (error?: unknown) => void ends.push(error) };
    const source = openSnapshot(cluster, undefined, sink);
    rest.push(source);
    return { source, ends };
  };

  it('with a paused reader does not block the member, and completes later', async () => {
    await inspect(member.clientUrl);
    const items: SnapshotItem[] = [];
    const { source, ends } = open((item) => {
      items.push(item);
      if (items.length === 2) source.pause?.();
    });
    await until('it has begun', () => items.length === 2);
    const memberId = cluster.monitor.overview().nodes[0]?.memberId ?? '';
    const isTaken = () => !cluster.storage.work.isRunning('snapshot', memberId) || undefined;
    await until('the app has it', isTaken);
    const { afterBytes } = await cluster.storage.defragment({
      clusterId: 'far',
      node: 'm0',
      insist: false,
    });
    expect(afterBytes).toBeGreaterThan(24 * MIB);
    await direct.put({ key: Buffer.from('after') });
    source.resume?.();
    await until('it ends', () => ends.length > 0);
    expect(ends).toEqual([undefined]);
    expect(items.at(-1)).toMatchObject({ kind: 'done', isVerified: true });
  });

  it('that stalls makes a defragmentation fail immediately, while writes continue', async () => {
    const line = new StallingLine(new URL(member.clientUrl));
    rest.push(line);
    await inspect(await line.listen());
    const { ends } = open();
    await until('it stalls', () => line.isStalled || undefined);
    const defragment = () =>
      cluster.storage.defragment({ clusterId: 'far', node: 'm0', insist: false });
    await expect(defragment()).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('cannot defragment m0 while its snapshot is being saved'),
    });
    await direct.put({ key: Buffer.from('meanwhile') });
    line.free();
    await until('it ends', () => ends.length > 0);
    expect(ends).toEqual([undefined]);
    expect((await defragment()).afterBytes).toBeGreaterThan(24 * MIB);
  });
});

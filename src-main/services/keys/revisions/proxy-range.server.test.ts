import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { TestFront } from '#remote/testing/front.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { mapInParallel } from '../../shared/parallel.ts';
import { FIRST_KEY } from '../keys.ts';
import { isGrpcProxy } from './proxy-range.ts';
import { replay } from './replay.ts';

const ROOT = { name: 'root', password: 'secret' };
const RESTRICTED = { name: 'somebody', password: 'word' };
const REVISIONS = Array.from({ length: 2_100 }, (_, i) => i + 2);
const key = Buffer.from('/app/key');

let server: TestMember;
let proxy: TestFront;

function connect(url: string, user: typeof ROOT): EtcdConnection {
  const etcd = new EtcdConnection([url], { access: new Access({ user }) });
  onTestFinished(() => etcd.dispose());
  return etcd;
}

describe.skipIf(!hasEtcd)('a long replay behind grpc-proxy', inFull, () => {
  beforeAll(async () => {
    server = await startMember('etcd');
    proxy = await TestFront.grpcProxy([server.clientUrl]);
    const etcd = new EtcdConnection([server.clientUrl]);
    await mapInParallel(REVISIONS, 100, () => etcd.put({ key })).finally(() => etcd.dispose());
    enableAuth((...args) => etcdctl('--endpoints', server.clientUrl, ...args));
  });
  afterAll(async () => {
    await proxy?.dispose();
    await server?.dispose();
  });

  it('does not take a member for the proxy', async () => {
    expect(await isGrpcProxy(connect(server.clientUrl, RESTRICTED))).toBe(false);
  });

  it.each([
    ['key', RESTRICTED, { key }],
    ['prefix', RESTRICTED, { key: Buffer.from('/app/'), rangeEnd: Buffer.from('/app0') }],
    ['key space', ROOT, { key: FIRST_KEY, rangeEnd: FIRST_KEY }],
  ])('is complete while a client watches the same %s', async (_, user, range) => {
    const etcd = connect(proxy.url, user);
    await new Promise((onOpened) => {
      const options = { rangeEnd: Buffer.alloc(0), ...range, startRevision: 0, prevKv: false };
      const watch = new WatchSubscription(etcd, options, onOpened);
      onTestFinished(() => watch.dispose());
    });
    const found: number[] = [];
    let write: Promise<unknown> | undefined;
    await replay(etcd, {
      range,
      from: 2,
      last: REVISIONS.length + 1,
      policy: undefined,
      clock: systemClock,
      onEvent: ({ modRevision }) => {
        found.push(modRevision);
        // A merged watch would take this write for the end of the history.
        write ??= etcd.put({ key });
      },
    });
    await write;
    expect(found).toHaveLength(REVISIONS.length);
  });
});

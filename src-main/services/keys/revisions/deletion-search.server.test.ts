import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import { Access } from '#remote/access.ts';
import { EndpointChannel } from '#remote/channel.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { TestFront } from '#remote/testing/front.ts';
import { startMember } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { inParallel } from '../../shared/parallel.ts';
import { replayDeletions } from './deletion-search.ts';

const KEY = Buffer.from('k');
/** A stall that large values or a busy machine could cause. */
const STALL_MS = 4_000;

it.skipIf(!hasEtcd)(
  'replayDeletions fails over from a hung member, and stops when it is cancelled',
  inFull,
  async () => {
    const silent = createServer(() => {}).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const { port } = silent.address() as AddressInfo;
    const hanging = new EndpointChannel(parseEndpoint(`http://127.0.0.1:${port}`));
    const server = await startMember('etcd');
    const etcd = new EtcdConnection([server.clientUrl]);
    try {
      await etcd.put({ key: KEY });
      const { header } = await etcd.deleteRange({ key: KEY });
      const failed: EndpointChannel[] = [];
      const cluster = {
        range: etcd.range.bind(etcd),
        endpoints: [hanging.endpoint.url, server.clientUrl],
        allowingForDistance: (ms: number) => ms,
        candidates: () => (failed.length === 0 ? [hanging] : etcd.candidates()),
        report: (channel: EndpointChannel, responded: boolean) => responded || failed.push(channel),
      };
      const found: number[] = [];
      const replay = (signal?: AbortSignal) =>
        replayDeletions(
          cluster as unknown as EtcdConnection,
          { key: KEY },
          (kv) => found.push(kv.modRevision),
          signal === undefined ? {} : { signal },
        );
      expect(await replay()).toEqual({ compactedAt: 0, since: 1, isComplete: true });
      expect(found).toEqual([header?.revision]);
      expect(failed).toEqual([hanging]);
      const controller = new AbortController();
      cluster.candidates = () => {
        controller.abort();
        return etcd.candidates();
      };
      await expect(replay(controller.signal)).rejects.toThrow(/aborted/);
    } finally {
      etcd.dispose();
      hanging.dispose();
      silent.close();
      await server.dispose();
    }
  },
);

it.skipIf(!hasEtcd)(
  'replayDeletions finds deletions through a proxy that ignores progress requests',
  inFull,
  async () => {
    const server = await startMember('etcd');
    const proxy = await TestFront.grpcProxy([server.clientUrl]);
    const etcd = new EtcdConnection([proxy.url]);
    try {
      await etcd.put({ key: KEY });
      const { header } = await etcd.deleteRange({ key: KEY });
      await etcd.put({ key: Buffer.from('other') });
      const found: number[] = [];
      const replayed = await replayDeletions(
        etcd,
        { key: KEY },
        (kv) => found.push(kv.modRevision),
        {},
      );
      expect(found).toEqual([header?.revision]);
      // Completeness cannot be determined here.
      expect(replayed.isComplete).toBe(false);
    } finally {
      etcd.dispose();
      await proxy.dispose();
      await server.dispose();
    }
  },
);

describe.each([
  ['the installed etcd', hasEtcd ? ETCD : undefined],
  // This version responds to progress requests immediately.
  ['etcd 3.5.4', builtEtcd('3.5.4')],
  // This version responds to progress requests only after the watch has caught up.
  ['etcd 3.6.17', builtEtcd('3.6.17')],
])('replayDeletions with %s', (_, binary) => {
  it.skipIf(binary === undefined)(
    'finds every deletion although the server stalls',
    inFull,
    async () => {
      const server = await startMember('etcd', [], { command: [binary as string] });
      // A keepalive ping during the stall would close the connection.
      const access = new Access({ keepAliveMs: 600_000 });
      const etcd = new EtcdConnection([server.clientUrl], { access });
      const deletion = async () => {
        await etcd.put({ key: KEY });
        return (await etcd.deleteRange({ key: KEY })).header?.revision;
      };
      try {
        const first = await deletion();
        // Writes more than one watch batch, so that there are pauses between the two deletions.
        await inParallel(Array(3_500).fill(KEY), 50, async (key) => void (await etcd.put({ key })));
        const last = await deletion();
        const found: number[] = [];
        const stallAtFirst = ({ modRevision }: { modRevision: number }) => {
          if (found.push(modRevision) > 1) return;
          server.signal('SIGSTOP');
          setTimeout(() => server.signal('SIGCONT'), STALL_MS);
        };
        const replayed = await replayDeletions(etcd, { key: KEY }, stallAtFirst, {});
        expect(found).toEqual([first, last]);
        expect(replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
      } finally {
        etcd.dispose();
        await server.dispose();
      }
    },
  );
});

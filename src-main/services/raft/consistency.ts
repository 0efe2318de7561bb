import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { ConsistencyView, ReadView } from '#contract/raft/reads.ts';
import { KVService, RangeRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MemberClient } from '../members/member-client.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { Poller } from '../shared/poller.ts';

const POLL_MS = 500;
/** Longer than an election, because a read that waits for one fails only afterwards. */
const READ_TIMEOUT_MS = 4_000;

type Read = ReadView | { error: string };

/** Repeatedly reads the key from one member. */
class Reader {
  serializable: Read | null = null;
  linearizable: Read | null = null;
  readonly node: NodeView;
  readonly #lines: { serializable: MemberClient; linearizable: MemberClient };
  #isPolling = false;

  constructor(etcd: EtcdConnection, node: NodeView) {
    this.node = node;
    const line = () => new MemberClient(etcd, node);
    this.#lines = { serializable: line(), linearizable: line() };
  }

  /** Reads the key in both modes, unless the previous reads are still pending. */
  async poll(key: Buffer, nowMs: () => number, onResponse: () => void): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    const kinds = ['serializable', 'linearizable'] as const;
    const reads = kinds.map(async (kind) => {
      this[kind] = await readAt(this.#lines[kind], key, kind === 'serializable', nowMs);
      onResponse();
    });
    await Promise.all(reads);
    this.#isPolling = false;
  }

  dispose(): void {
    this.#lines.serializable.dispose();
    this.#lines.linearizable.dispose();
  }
}

async function readAt(
  line: MemberClient,
  key: Buffer,
  serializable: boolean,
  nowMs: () => number,
): Promise<Read> {
  const startedMs = nowMs();
  try {
    const request = { ...RangeRequest.create(), key, serializable };
    const response = await line.read(KVService.range, request, { timeoutMs: READ_TIMEOUT_MS });
    const kv = response.kvs[0];
    return {
      value: kv?.value ?? null,
      modRevision: kv?.modRevision ?? 0,
      revision: response.header?.revision ?? 0,
      tookMs: nowMs() - startedMs,
    };
  } catch (error) {
    return { error: errorMessage(error) };
  }
}

/** Polls one key on every member, with both serializable and linearizable reads. */
export function followReads(
  cluster: {
    monitor: ClusterMonitor;
    etcd: EtcdConnection;
    times: { clock: Clock; wallClockMs: () => number };
  },
  key: Uint8Array,
  sink: StreamSink<ConsistencyView>,
): StreamSource {
  const { clock, wallClockMs } = cluster.times;
  const readers = new Map<string, Reader>();
  const interest = cluster.monitor.follow(() => {});
  const readerOf = (node: NodeView): Reader => {
    const known = readers.get(node.name);
    const { memberId, clientUrl } = known?.node ?? {};
    if (known && memberId === node.memberId && clientUrl === node.clientUrl) return known;
    known?.dispose();
    const reader = new Reader(cluster.etcd, node);
    readers.set(node.name, reader);
    return reader;
  };
  const push = () => {
    const members = cluster.monitor.overview().nodes.map(({ name }) => {
      const { serializable = null, linearizable = null } = readers.get(name) ?? {};
      return { name, serializable, linearizable };
    });
    sink.push({ members, atMs: wallClockMs() });
  };
  const poller = new Poller({
    read: async () => {
      for (const node of cluster.monitor.overview().nodes) {
        void readerOf(node).poll(Buffer.from(key), () => clock.nowMs(), push);
      }
      push();
    },
    intervalMs: POLL_MS,
    clock,
  });
  const polling = poller.follow(() => {});
  return {
    dispose: () => {
      polling.dispose();
      poller.dispose();
      interest.dispose();
      for (const reader of readers.values()) reader.dispose();
    },
  };
}

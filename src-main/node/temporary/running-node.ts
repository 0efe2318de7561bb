/** The calls of a temporary node's owner that act on the running member. */
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { setImmediate as nextTick } from 'node:timers/promises';
import type { NodeReport, PendingLoss } from '#base/temporary-node.ts';
import { FaultSet } from '#proto/raftdeck/inspect.ts';
import type { NodeServer } from '../server/node-server.ts';

export class RunningNode {
  readonly server: NodeServer;
  #isReady = false;
  #isStopping = false;

  constructor(server: NodeServer) {
    this.server = server;
    void server.whenReady().then((isReady) => {
      this.#isReady = isReady;
    });
    for (const signal of ['SIGINT', 'SIGTERM']) {
      process.on(signal, () => {
        this.#isStopping = true;
      });
    }
  }

  async report(): Promise<NodeReport> {
    await this.#assertNotStopping();
    const { server } = this;
    const members = server
      .members()
      .map(({ ID, isLearner, peerURLs }) => `${ID} ${isLearner} ${peerURLs}`);
    return {
      isReady: this.#isReady,
      memberId: server.memberId,
      leader: server.status().leader,
      members: members.sort().join(),
      revision: server.state.revision,
      keys: server.state.keyCount,
      fileBytes: server.size().fileBytes,
      quotaBytes: server.quotaBytes,
    };
  }

  select(losses: readonly PendingLoss[]): void {
    for (const { lease, prefix } of losses) this.server.failures.selectWrites(lease, prefix);
  }

  async rejoin(losses: readonly PendingLoss[]): Promise<void> {
    await this.#assertNotStopping();
    this.select(losses);
    this.server.faults?.heal();
  }

  isolate(): void {
    const { faults, memberId } = this.server;
    const peers = this.server.members().filter(({ ID }) => ID !== memberId);
    const links = peers.map(({ ID }) => ({ peer: ID, cutOutgoing: true, cutIncoming: true }));
    faults?.set(FaultSet.fromPartial({ ...faults.get(), links }));
  }

  async defragment(): Promise<void> {
    const { state } = this.server;
    await this.server.linearizableRead();
    await state.compactionFinished(state.compactRevision);
    await this.server.defragment();
  }

  async snapshot(file: string): Promise<void> {
    const snapshot = await this.server.openSnapshot(new AbortController().signal);
    await writeFile(file, withChecksum(snapshot.chunks), { mode: 0o600 }).finally(snapshot.close);
  }

  async #assertNotStopping(): Promise<void> {
    // A signal that was sent before this call is handled after it, at the end of the same poll.
    await nextTick();
    if (this.#isStopping) throw new Error('it is shutting down');
  }
}

async function* withChecksum(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const digest = createHash('sha256');
  for await (const chunk of chunks) {
    digest.update(chunk);
    yield chunk;
  }
  yield digest.digest();
}

import type { Socket } from 'node:net';
import { idToHex } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import { PeerHello } from '#proto/raftdeck/raft.ts';
import { FrameReader, frame } from './frames.ts';
import { HANDSHAKE_TIMEOUT_MS, PEER_PROTOCOL, type PeerIdentity } from './types.ts';

export type ConnectionKind = 'raft' | 'pulses' | 'snapshot' | 'members';

export interface Refusal {
  reason: string;
  /** The peer has been removed from the cluster. */
  removed: boolean;
}

const MAX_HELLO_BYTES = 4096;

export function hello(
  self: PeerIdentity,
  to: bigint,
  kind: string,
  refusal: Refusal = { reason: '', removed: false },
): Buffer {
  const message: PeerHello = {
    protocol: PEER_PROTOCOL,
    clusterId: self.clusterId,
    from: self.memberId,
    to,
    kind,
    version: self.version,
    refuse: refusal.reason,
    removed: refusal.removed,
    apiVersion: self.apiVersion,
    host: self.host,
    port: self.port,
    secure: self.secure ?? false,
    startMs: self.startMs,
    acceptsProgress: true,
  };
  return frame(PeerHello.encode(message).finish());
}

/** What the receiver of a hello knows about its sender. */
export interface RemovedMembers {
  /** Returns true for a former member. Its id is never reused. */
  isRemoved(id: bigint): boolean;
}

/**
 * Returns the reason to reject a hello, or undefined to accept it. Any sender with the right cluster id that was not
 * removed is accepted, even if it is not a known member. A lagging member does not know the members that joined since,
 * and may need one of them to catch up (thesis 4.1: a server accepts requests from servers outside its configuration).
 */
export function refusalOf(
  self: PeerIdentity,
  other: PeerHello,
  known: RemovedMembers,
): Refusal | undefined {
  const refuse = (reason: string, removed = false): Refusal => ({ reason, removed });
  if (other.protocol !== PEER_PROTOCOL) {
    return refuse(`peer protocol ${other.protocol} is not ${PEER_PROTOCOL}`);
  }
  // A joining node does not know the cluster id yet.
  if (other.kind === 'members') return undefined;
  if (other.clusterId !== self.clusterId) {
    return refuse(`cluster id ${idToHex(other.clusterId)} is not ${idToHex(self.clusterId)}`);
  }
  if (other.to !== self.memberId) return refuse(`this is member ${idToHex(self.memberId)}`);
  if (known.isRemoved(other.from)) {
    return refuse(`${idToHex(other.from)} was removed from the cluster`, true);
  }
  if (['raft', 'pulses', 'snapshot'].includes(other.kind)) return undefined;
  return refuse(`unknown kind ${other.kind}`);
}

/**
 * Reads the first frame of a connection and puts any further bytes back into the socket. Rejects with PeerProtocol on a
 * timeout, an early close or an invalid hello.
 */
export function readHello(socket: Socket): Promise<PeerHello> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const timer = setTimeout(() => fail('handshake timed out'), HANDSHAKE_TIMEOUT_MS);
    const onEnd = () => fail('closed during the handshake');
    const onError = (error: Error) => fail(`handshake failed: ${error.message}`);
    const done = () => {
      clearTimeout(timer);
      socket.off('data', onData).off('close', onEnd).off('error', onError);
      socket.pause();
    };
    const fail = (why: string) => {
      done();
      reject(new CodedError('PeerProtocol', `peer connection: ${why}`));
    };
    const onData = (chunk: Buffer) => {
      chunks.push(chunk);
      const bytes = Buffer.concat(chunks);
      try {
        const first = new FrameReader(MAX_HELLO_BYTES).pushFirst(bytes);
        if (first === undefined) return;
        const message = PeerHello.decode(first);
        done();
        const rest = bytes.subarray(first.length + 4);
        if (rest.length > 0) socket.unshift(rest);
        resolve(message);
      } catch {
        fail('invalid handshake');
      }
    };
    socket.on('data', onData).on('close', onEnd).on('error', onError);
    socket.resume();
  });
}

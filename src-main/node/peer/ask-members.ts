import type { Socket } from 'node:net';
import { CodedError } from '#base/errors.ts';
import { PeerMembers } from '#proto/raftdeck/internal.ts';
import type { SecurePeers } from '../tls/peers.ts';
import { PeerDialer } from './dialer.ts';
import { FrameReader } from './frames.ts';
import { FRAME_SLACK_BYTES, type PeerEndpoint, type PeerIdentity } from './types.ts';

/** How long to wait for the member list. */
const RESPONSE_TIMEOUT_MS = 5_000;

/**
 * Fetches the member list from a cluster that this node has not joined yet. Rejects with PeerProtocol or a socket error
 * if the peer does not respond.
 */
export async function askMembers(
  address: PeerEndpoint,
  versions: Pick<PeerIdentity, 'version' | 'apiVersion'>,
  tls?: SecurePeers,
): Promise<PeerMembers> {
  const nonMember: PeerIdentity = {
    clusterId: 0n,
    memberId: 0n,
    host: '',
    port: 0,
    startMs: 0,
    ...versions,
  };
  const { socket } = await new PeerDialer(nonMember, tls).dial({ id: 0n, ...address }, 'members');
  try {
    return PeerMembers.decode(await firstFrame(socket));
  } finally {
    socket.destroy();
  }
}

async function firstFrame(socket: Socket): Promise<Buffer> {
  const reader = new FrameReader(FRAME_SLACK_BYTES);
  socket.setTimeout(RESPONSE_TIMEOUT_MS, () =>
    socket.destroy(new CodedError('PeerProtocol', 'timed out waiting for the member list')),
  );
  for await (const chunk of socket) {
    const payload = reader.push(chunk as Buffer)[0];
    if (payload !== undefined) return payload;
  }
  throw new CodedError('PeerProtocol', 'the connection closed before the member list arrived');
}

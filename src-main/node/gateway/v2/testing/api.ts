import type { Logger } from '#base/logger.ts';
import type { LiveBackend } from '#node/api/testing/live-backend.ts';
import { TEST_SECRETS } from '#node/api/testing/secrets.ts';
import { PeerTraffic } from '#node/peer/traffic.ts';
import { RaftResponse } from '#proto/raftdeck/inspect.ts';
import { V2Api } from '../api.ts';
import type { RaftStats } from '../stats.ts';

/** Creates the v2 API over a standalone state machine, with optional Raft statistics. */
export function testApi(
  backend: LiveBackend,
  logger: Logger,
  stopping: AbortSignal,
  figures: Partial<RaftStats> = {},
): V2Api {
  const none: RaftStats = {
    inspectRaft: () => RaftResponse.fromPartial({ memberId: backend.memberId }),
    roundTrips: new Map(),
    appends: { sent: 0, received: 0 },
  };
  return new V2Api({
    backend,
    logger,
    stopping,
    traffic: new PeerTraffic(),
    figures: { ...none, ...figures },
    passwords: TEST_SECRETS.passwords,
  });
}

import { createReadStream, statfsSync } from 'node:fs';
import type { Clock } from '#base/clock.ts';
import { followLeasePause, type LastPausedMs, NEVER_PAUSED } from '#base/lease-pause.ts';
import { seededRandom } from '#base/prng.ts';
import type { NodeConfig } from '../../config.ts';
import type { NodeDisk, NodeIo, NodeNetwork } from '../../io.ts';
import { NodeCounters } from '../../metrics/node-counters.ts';
import { askMembers } from '../../peer/ask-members.ts';
import { PeerTransport } from '../../peer/transport.ts';
import { LmdbStateStore } from '../../storage/lmdb-store.ts';
import { SNAPSHOT_CHUNK_BYTES } from '../../storage/snapshot-format.ts';
import type { SecurePeers } from '../../tls/peers.ts';
import { systemFiles } from '../../wal/files.ts';
import { unsyncedFiles } from '../../wal/unsynced-files.ts';
import { claimDataDir } from './data-dir.ts';

export const systemDisk: NodeDisk = {
  files: systemFiles,
  claim: claimDataDir,
  openStore: (dir) => LmdbStateStore.open(dir),
  space: (dir) => {
    const { bavail, blocks, bsize } = statfsSync(dir);
    return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
  },
  readInPieces: (path) => createReadStream(path, { highWaterMark: SNAPSHOT_CHUNK_BYTES }),
};

/** Returns the real clock, disk and network, with metrics counters and TLS for https peer URLs. */
export function systemIo(
  clock: Clock,
  counters: NodeCounters = new NodeCounters(),
  tls?: SecurePeers,
  { noSync = false, leasePauseFile }: Partial<NodeConfig> = {},
  lastResumedMs: LastPausedMs = NEVER_PAUSED,
): NodeIo {
  const lastPausedMs = followLeasePause(leasePauseFile, clock);
  const { stateCommit, peers: traffic } = counters;
  const onFlush = (ms: number) => stateCommit.observe(ms);
  const network: NodeNetwork = {
    open: (options, handler) => new PeerTransport({ ...options, traffic, tls }, handler),
    askMembers: (address, versions) => askMembers(address, versions, tls),
  };
  return {
    clock,
    random: seededRandom(Number(process.hrtime.bigint() & 0xffffffffn) ^ process.pid),
    startMs: Date.now(),
    unixMs: Date.now,
    schedule: setImmediate,
    lastPausedMs: () => Math.max(lastPausedMs(), lastResumedMs()),
    disk: {
      ...systemDisk,
      files: noSync ? unsyncedFiles(systemFiles) : systemFiles,
      openStore: (dir) => LmdbStateStore.open(dir, { onFlush, noSync }),
    },
    network,
  };
}

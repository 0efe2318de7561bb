import type { NodeIo } from '../io.ts';
import { faultyFiles } from './fault-files.ts';
import { faultyNetwork } from './fault-network.ts';
import type { Faults } from './faults.ts';

/**
 * Wraps `io` with the injected faults. LMDB is not affected, because any state that it loses is replayed from the WAL.
 */
export function faultyIo(io: NodeIo, faults: Faults): NodeIo {
  const { clock, random, disk, network } = io;
  return {
    ...io,
    disk: { ...disk, files: faultyFiles(disk.files, faults, clock) },
    network: faultyNetwork(network, faults, clock, random),
  };
}

import { spawnSync } from 'node:child_process';
import { availableParallelism, cpus, loadavg, platform, release, totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const LOAD_SAMPLE_MS = 5_000;

export interface Machine {
  cpu: string;
  cores: number;
  memoryGib: number;
  system: string;
  node: string;
  etcd: string | undefined;
  /** The one-minute load average when the benchmark started, which shows how busy the machine was. */
  loadBefore: number;
}

export function describeMachine(etcd: string | undefined): Machine {
  const version = etcd && spawnSync(etcd, ['--version'], { encoding: 'utf8' }).stdout;
  return {
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: availableParallelism(),
    memoryGib: Math.round(totalmem() / 1024 ** 3),
    system: `${platform()} ${release()}`,
    node: process.version,
    etcd: version ? /etcd Version: (\S+)/.exec(version)?.[1] : undefined,
    loadBefore: loadavg()[0] ?? Number.NaN,
  };
}

export function machineLine(machine: Machine): string {
  const { cpu, cores, memoryGib, system, node, etcd, loadBefore } = machine;
  const versions = [`Node ${node}`, ...(etcd === undefined ? [] : [`etcd ${etcd}`])].join(', ');
  return `${cores} cores of ${cpu}, ${memoryGib} GiB, ${system}; ${versions}; load before ${loadBefore.toFixed(1)}`;
}

/**
 * Returns the number of cores in use during the next seconds, or NaN if the system does not report it. The load average
 * would not do, because it still includes the build or the benchmark itself.
 */
export async function measureBusyCores(): Promise<number> {
  const before = cpuTimes();
  await sleep(LOAD_SAMPLE_MS);
  const after = cpuTimes();
  const busyMs = after.busyMs - before.busyMs;
  return (cpus().length * busyMs) / (busyMs + after.idleMs - before.idleMs);
}

function cpuTimes(): { busyMs: number; idleMs: number } {
  const total = { busyMs: 0, idleMs: 0 };
  for (const { times } of cpus()) {
    total.busyMs += times.user + times.nice + times.sys + times.irq;
    total.idleMs += times.idle;
  }
  return total;
}

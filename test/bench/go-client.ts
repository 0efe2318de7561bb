/** Builds and runs go-client/main.go, which loads a cluster through etcd's official Go client. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Address } from './client/call.ts';
import type { Cluster } from './cluster.ts';
import { Histogram } from './measure/histogram.ts';
import type { Sample } from './workloads.ts';

/** Relative to the built benchmark in dist/bench. */
const SOURCE = resolve(import.meta.dirname, '../../test/bench/go-client/main.go');
const MAX_OUTPUT_BYTES = 256 * 1024 ** 2;

export interface GoLoad {
  /** A key of `operations` in main.go, or "fill", which writes the keys that the lists read. */
  operation: string;
  /** Each client has its own connection. */
  clients: number;
  warmupMs: number;
  durationMs: number;
  /** Derives one client's rate from its mean latency, for operations that are slow or have an untimed preparation. */
  byLatency?: boolean;
}

/** Returns the programs of the newest etcd release, building them if necessary. Both are undefined without Go. */
export async function goPrograms(): Promise<Record<'etcd' | 'client', string | undefined>> {
  // Imported lazily: as part of the entry file, this module would take itself for the running command.
  const { BUILT_VERSIONS, ensureEtcd, ensureGoProgram } = await import(
    '../support/etcd-versions.mjs'
  );
  const version = BUILT_VERSIONS.at(-1) as string;
  const source = readFileSync(SOURCE, 'utf8');
  const name = `bench-client-${createHash('sha256').update(source).digest('hex').slice(0, 12)}`;
  const dependency = 'client/v3/concurrency';
  return {
    etcd: await ensureEtcd(version),
    client: await ensureGoProgram({ version, name, source, dependency }),
  };
}

/** Runs a load against all members, or the given addresses. Rejects if any response was incorrect. */
export async function runGoLoad(
  client: string,
  cluster: Cluster,
  load: GoLoad,
  addresses: readonly Address[] = cluster.addresses,
): Promise<Sample> {
  const endpoints = addresses.map(({ host, port }) => `${host}:${port}`);
  const cpuBefore = cluster.cpuSeconds();
  const { stdout } = await promisify(execFile)(client, [JSON.stringify({ ...load, endpoints })], {
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  const cpuSeconds = cluster.cpuSeconds() - cpuBefore;
  const { latenciesUs, succeeded } = JSON.parse(stdout) as {
    latenciesUs: number[];
    succeeded: number;
  };
  const latencies = new Histogram();
  for (const us of latenciesUs) latencies.record(us / 1000);
  const measuredUs = load.byLatency
    ? latenciesUs.reduce((sum, us) => sum + us, 0)
    : load.durationMs * 1000;
  return {
    value: latencies.total / (measuredUs / 1e6),
    p50Ms: latencies.percentile(0.5),
    p99Ms: latencies.percentile(0.99),
    cpuUsPerOperation: (cpuSeconds * 1e6) / succeeded,
  };
}

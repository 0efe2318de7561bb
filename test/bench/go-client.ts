/** Builds and runs go-client/main.go, which loads a cluster through etcd's official Go client. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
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
}

/** Returns the programs of the newest etcd release, building them if necessary. Both are undefined without Go. */
export async function goPrograms(
  needsClient: boolean,
): Promise<Record<'etcd' | 'client', string | undefined>> {
  // Imported lazily: as part of the entry file, this module would take itself for the running command.
  const { BUILT_VERSIONS, ensureEtcd, ensureGoProgram } = await import(
    '../support/etcd-versions.ts'
  );
  const version = BUILT_VERSIONS.at(-1) as string;
  const source = readFileSync(SOURCE, 'utf8');
  const name = `bench-client-${createHash('sha256').update(source).digest('hex').slice(0, 12)}`;
  const dependency = 'client/v3/concurrency';
  return {
    etcd: await ensureEtcd(version),
    client: needsClient ? await ensureGoProgram({ version, name, source, dependency }) : undefined,
  };
}

/** Runs a load against all members. Rejects if any response was incorrect. */
export async function runGoLoad(client: string, cluster: Cluster, load: GoLoad): Promise<Sample> {
  const endpoints = cluster.addresses.map(({ host, port }) => `${host}:${port}`);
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
  return {
    value: latencies.total / (load.durationMs / 1000),
    p50Ms: latencies.percentile(0.5),
    p99Ms: latencies.percentile(0.99),
    cpuUsPerOperation: (cpuSeconds * 1e6) / succeeded,
  };
}

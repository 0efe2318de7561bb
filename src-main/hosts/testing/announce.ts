/** Makes a temporary cluster appear in the app. */
import { join, resolve } from 'node:path';
import { replaceFileSync } from '#base/fs/atomic-file.ts';
import { pidNamespace, processStat } from '#base/fs/process-stat.ts';
import { RECORD_FILE, type TestClusterRecord } from '#base/test-cluster-record.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { Cluster } from './api.d.ts';

export function announce(
  cluster: Cluster,
  folder: string,
  dataDir: string | undefined,
  clientHost: ClientHost | undefined,
): void {
  const file = join(folder, RECORD_FILE);
  try {
    const record: TestClusterRecord = {
      id: cluster.id,
      dataDir: resolve(dataDir ?? defaultDataDir()),
      pid: process.pid,
      startTicks: processStat(process.pid)?.startTicks,
      pidNamespace: pidNamespace(),
      cwd: process.cwd(),
      endpoints: cluster.endpoints,
      clientHost,
      tls: cluster.certificates,
    };
    replaceFileSync(file, JSON.stringify(record));
  } catch {
    // A user without a home folder, as in some containers, has no app either, and the tests must still run.
  }
}

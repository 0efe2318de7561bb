import type { TestClient } from '../support/client.ts';

/** A key that a faulty controller rewrites in a loop. */
export const RUNAWAY_KEY = '/registry/configmaps/monitoring/prometheus-operator-rulefiles-0';

const NAMESPACES = ['checkout', 'payments', 'monitoring', 'kube-system'];
/** The kinds, with their number of objects, size and writes per object. */
const KINDS = [
  ['pods', 40, 30_000, 2],
  ['secrets', 16, 80_000, 1],
  ['events', 60, 12_000, 1],
  ['deployments', 12, 20_000, 3],
  ['configmaps', 16, 30_000, 1],
  ['leases', 4, 500, 30],
] as const;

/** etcd reports its size as of its last commit. Unless it commits every write, a fast fill can overshoot the quota. */
export function quotaFlags(quotaBytes: number): string[] {
  return ['--quota-backend-bytes', String(quotaBytes), '--backend-batch-limit', '1'];
}

/** Fills an etcd with `quotaFlags` to 85% of its quota, with keys named as in Kubernetes and many versions of one key. */
export async function fillLikeKubernetes(client: TestClient, quotaBytes: number): Promise<void> {
  for (const [kind, count, bytes, writes] of KINDS) {
    const write = async (i: number) => {
      const namespace = NAMESPACES[Math.floor(4 * (i / count) ** 2)];
      const key = `/registry/${kind}/${namespace}/${namespace}-service-7d9f8c6b5-${1_000 + i}`;
      for (let n = 0; n < writes; n++) await client.put(key, 'x'.repeat(bytes));
      if (kind === 'events' && i % 2 === 0) await client.delete(key);
    };
    await Promise.all(Array.from({ length: count }, (_, i) => write(i)));
  }
  while ((await client.status()).dbSize < 0.85 * quotaBytes) {
    await client.put(RUNAWAY_KEY, 'x'.repeat(200_000));
  }
}

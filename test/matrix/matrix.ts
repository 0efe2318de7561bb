/** Runs versions × connection setups × checks, with one cluster for each version and setup. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { inFull } from '../support/full.ts';
import { type Check, isFor } from './checks.ts';
import { CLUSTER_CHECKS } from './cluster-checks.ts';
import { KEY_CHECKS } from './key-checks.ts';
import { Scene } from './scene.ts';
import { findServer, type Server } from './servers.ts';
import { WAYS, type WayName } from './ways.ts';

const CHECKS: readonly Check[] = [...KEY_CHECKS, ...CLUSTER_CHECKS];

/** For the newest etcd. Older versions need only the setups in which src-main/remote/etcd-facts.ts says they differ. */
export const EVERY_WAY = Object.keys(WAYS) as WayName[];

/** The setups that depend on the server's behavior rather than the network's. */
export const WAYS_OF_SERVERS: readonly WayName[] = [
  'direct',
  'proxy',
  'root',
  'prefixUser',
  'learner',
  'restored',
];

/** Versions built since the last `npm test`, which therefore did not test them. */
const NEW_ETCDS = process.env.NEW_ETCDS?.split(',') ?? [];

/** `npm test` runs the `short` setups, and `npm run test:all` runs the `others`. */
export function matrixOf(
  name: string,
  short: readonly WayName[],
  others: readonly WayName[] = [],
): void {
  const server = findServer(name);
  // Some setups need etcdctl, or etcd as a proxy.
  describe.skipIf(server === undefined || !hasEtcd)(name, () => {
    const ways = [...new Set([...short, ...others])];
    const seen = NEW_ETCDS.includes(name) ? [] : short;
    for (const way of ways)
      describe(way, seen.includes(way) ? {} : inFull, () => checksOf(server as Server, way));
  });
}

function checksOf(server: Server, way: WayName): void {
  let scene: Scene;
  beforeAll(async () => {
    scene = await Scene.open(server, way);
  });
  afterAll(() => scene?.close());
  for (const check of CHECKS.filter((one) => isFor(one, way))) {
    it(check.title, () => check.run(scene));
  }
}

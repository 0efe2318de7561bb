/** Versions × ways of being seen × checks, each combination on one cluster. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { inFull } from '../support/full.ts';
import { type Check, isFor } from './checks.ts';
import { CLUSTER_CHECKS } from './cluster-checks.ts';
import { KEY_CHECKS } from './key-checks.ts';
import { Scene } from './scene.ts';
import { findServer, type Server } from './servers.ts';
import { WAYS, type WayName } from './ways.ts';

const CHECKS: readonly Check[] = [...KEY_CHECKS, ...CLUSTER_CHECKS];

/** For the newest etcd. Older versions need only the ways in which src-main/remote/etcd-facts.ts says they differ. */
export const EVERY_WAY = Object.keys(WAYS) as WayName[];

/** The ways in which the server's behavior matters, rather than the network's. */
export const WAYS_OF_SERVERS: readonly WayName[] = [
  'direct',
  'proxy',
  'root',
  'prefixUser',
  'learner',
  'restored',
];

/** Built since the last `npm test`, which has seen nothing of them. */
const NEW_ETCDS = process.env.NEW_ETCDS?.split(',') ?? [];

/** `short` are the ways that every `npm test` looks at; the `others` are left to `npm run test:all`. */
export function matrixOf(
  name: string,
  short: readonly WayName[],
  others: readonly WayName[] = [],
): void {
  const server = findServer(name);
  describe(name, () => {
    if (server === undefined) {
      it.skip(`LEFT OUT: ${name} is not on this machine`);
      return;
    }
    const ways = [...new Set([...short, ...others])];
    const seen = NEW_ETCDS.includes(name) ? [] : short;
    for (const way of ways)
      describe(way, seen.includes(way) ? {} : inFull, () => checksOf(server, way));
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

import { describe, expect, onTestFinished, test } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { inFull } from '../support/full.ts';
import { Network } from './history/network.ts';
import { SERVERS } from './support/servers.ts';

/** Heartbeats alone would take minutes to fill the rest of a frame of this size. */
const VALUE = 'v'.repeat(500_000);

for (const { name, server, isMissing } of SERVERS) {
  describe.skipIf(isMissing)(name, inFull, () => {
    test.each([true, false])(
      'recovers after a relay drops bytes, with peer TLS %s',
      async (peerTls) => {
        const network = new Network({ peerTls, latencyMs: 0 });
        onTestFinished(() => network.close());
        const cluster = await network.prepare({ ...server, count: 3, fastElections: true });
        onTestFinished(() => cluster.dispose());
        await cluster.start();
        for (const { client } of cluster.members)
          await until(
            'a read',
            passes(() => client.get('k')),
          );
        const leader = await cluster.leader();
        const follower = cluster.members.findIndex((member) => member !== leader);
        network.proxies[follower]?.discard();
        for (const key of ['a', 'b', 'c'])
          await until(
            'a put',
            passes(() => leader.client.put(key, VALUE)),
          );
        network.heal();
        const { client } = cluster.at(follower);
        await until(
          'the follower recovers',
          passes(() => client.get('c', false, 1_000)),
        );
        for (const key of ['a', 'b', 'c']) {
          expect((await client.get(key)).kvs[0]?.value.toString() === VALUE, key).toBe(true);
        }
      },
    );
  });
}

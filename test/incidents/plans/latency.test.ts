/** This file runs alone, because the diagnosis does not judge latency while its own machine is overloaded. */
import { describe, expect, test } from 'vitest';
import { inFull } from '../../support/full.ts';
import { ETCD_3_7, Scene } from '../scene.ts';
import { Operator } from './operator.ts';

describe.runIf(ETCD_3_7)('the plan repairs', inFull, () => {
  test('a slow link to one follower, and another without CPU time', async () => {
    const scene = await Scene.start({ hasRelays: true });
    const operator = new Operator(scene.cluster.members);
    const [far, starved] = scene.followers;
    let isStarved = true;
    scene.network.delayMs = (...ends) => (ends.includes(scene.idOf(far)) ? 200 : 0);
    scene.repeat(async () => isStarved && scene.pause(starved, 400), 50);
    const repair = (members: unknown[]) => {
      if (members.includes(far)) scene.network.delayMs = () => 0;
      if (members.includes(starved)) isStarved = false;
    };
    const hands = { 'measure-network': repair, 'relieve-cpu': repair, 'find-delay': repair };
    const incident = {
      name: 'a slow link to one follower and another without CPU time',
      scene,
      causes: [`slow-member ${starved.name}`, `slow-peer ${far.name}`],
    };
    expect(await operator.follow({ incident, hands })).toHaveLength(2);
  });
});

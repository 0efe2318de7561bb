import { describe } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { inFull } from '../support/full.ts';
import { type Incident, onAll, testIncidents } from './name-causes.ts';
import { canDelaySyncs } from './scene.ts';

const INCIDENTS: Record<string, Incident> = {
  'slow disks': {
    isPossible: canDelaySyncs,
    async cause(scene) {
      for (const member of scene.cluster.members) await scene.delaySyncs(member, '300ms');
      scene.keepWriting();
      return onAll('slow-disk', scene);
    },
  },
  'a slow disk on one follower': {
    isPossible: canDelaySyncs,
    async cause(scene) {
      await scene.delaySyncs(scene.followers[0], '300ms');
      scene.keepWriting();
      return [`slow-disk ${scene.followers[0].name}`];
    },
  },
  'a slow link to one follower': {
    options: { hasRelays: true },
    async cause(scene) {
      const id = scene.idOf(scene.followers[0]);
      scene.network.delayMs = (from, to) => (from === id || to === id ? 200 : 0);
      return [`slow-peer ${scene.followers[0].name}`];
    },
  },
  'a lossy link to one follower': {
    options: { hasRelays: true },
    async cause(scene) {
      const id = scene.idOf(scene.followers[0]);
      let chunks = 0;
      scene.network.delayMs = (from, to) =>
        (from === id || to === id) && ++chunks % 20 === 0 ? 600 : 0;
      scene.keepWriting();
      return [`slow-peer ${scene.followers[0].name}`];
    },
  },
  'a leader without CPU time': {
    async cause(scene) {
      scene.repeat(() => scene.pause(scene.leader, 400), 50);
      return [`slow-member ${scene.leader.name}`];
    },
  },
  'a leader that keeps pausing': {
    async cause(scene) {
      let pauses = 0;
      scene.keepWriting();
      scene.repeat(async () => {
        await scene.pause(await scene.cluster.leader(), 2_500);
        pauses += 1;
      }, 3_000);
      await until('five leaders were paused', () => pauses >= 5, 120_000);
      return ['leader-flapping'];
    },
  },
};

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

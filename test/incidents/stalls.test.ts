import { describe } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { inFull } from '../support/full.ts';
import { hangDisk } from './incidents.ts';
import { type Incident, onAll, testIncidents } from './name-causes.ts';
import { canDelaySyncs } from './scene.ts';

const INCIDENTS: Record<string, Incident> = {
  'an isolated member': {
    options: { hasRelays: true },
    async cause(scene) {
      const [isolated, other] = scene.followers;
      scene.network.cut(scene.idOf(isolated), [scene.idOf(other), scene.idOf(scene.leader)]);
      return [`member-isolated ${isolated.name}`];
    },
  },
  'a cut link between the followers': {
    options: { hasRelays: true },
    async cause(scene) {
      const [first, second] = scene.followers;
      scene.network.cut(scene.idOf(first), [scene.idOf(second)]);
      return [`peer-disconnected ${first.name}`];
    },
  },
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
  'a hung disk on a follower': {
    isPossible: canDelaySyncs,
    cause: (scene) => hangDisk(scene, scene.followers[0]),
  },
  "a hung disk on a follower, seen through the leader's port": {
    isPossible: canDelaySyncs,
    options: { isForwarded: true },
    cause(scene) {
      scene.endpoints = [scene.leader.clientUrl];
      return hangDisk(scene, scene.followers[0]);
    },
  },
  'a hung disk on the leader': {
    isPossible: canDelaySyncs,
    cause: (scene) => hangDisk(scene, scene.leader),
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

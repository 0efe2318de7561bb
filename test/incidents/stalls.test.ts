import { describe } from 'vitest';
import { inFull } from '../support/full.ts';
import { hangDisk } from './incidents.ts';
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
};

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

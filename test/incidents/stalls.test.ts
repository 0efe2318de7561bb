import { describe } from 'vitest';
import { inFull } from '../support/full.ts';
import { hangDisk } from './incidents.ts';
import { type Incident, testIncidents } from './name-causes.ts';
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
};

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

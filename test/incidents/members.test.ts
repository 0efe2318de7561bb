import { describe } from 'vitest';
import { inFull } from '../support/full.ts';
import { type Incident, testIncidents } from './name-causes.ts';

const INCIDENTS: Record<string, Incident> = {
  'a dead member': {
    async cause({ followers: [dead] }) {
      await dead.kill();
      return [`member-down ${dead.name}`];
    },
  },
  'a frozen member': {
    async cause({ followers: [frozen] }) {
      frozen.signal('SIGSTOP');
      return [`member-down ${frozen.name}`];
    },
  },
  'a dead member behind one forwarded port': {
    options: { isForwarded: true },
    async cause(scene) {
      const [seen, dead] = scene.followers;
      scene.endpoints = [seen.clientUrl];
      await dead.kill();
      return [`member-down ${dead.name}`];
    },
  },
  "a frozen member of an idle cluster, seen through the leader's port": {
    options: { isForwarded: true },
    async cause(scene) {
      const [frozen] = scene.followers;
      scene.endpoints = [scene.leader.clientUrl];
      frozen.signal('SIGSTOP');
      return [`member-down ${frozen.name}`];
    },
  },
  'a frozen member whose address was not given': {
    async cause(scene) {
      const [seen, frozen] = scene.followers;
      scene.endpoints = [seen.clientUrl];
      frozen.signal('SIGSTOP');
      return [`member-down ${frozen.name}`];
    },
  },
};

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

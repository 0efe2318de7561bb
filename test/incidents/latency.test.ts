/** This file runs alone, because the diagnosis does not judge latency while its own machine is overloaded. */
import { describe, expect } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { inFull } from '../support/full.ts';
import { url } from '../support/tools.ts';
import { type Incident, testIncidents } from './name-causes.ts';
import { canDelaySyncs } from './scene.ts';

const INCIDENTS: Record<string, Incident> = {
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
  'slow disks without metrics on the client port': {
    isPossible: canDelaySyncs,
    options: {
      async beforeStart({ members }) {
        for (const member of members) {
          member.setFlag('listen-client-http-urls', (await freePorts(1)).map(url).join());
        }
      },
    },
    async cause(scene) {
      for (const member of scene.cluster.members) await scene.delaySyncs(member, '400ms', 'wal');
      scene.keepWriting();
      return [`slow-peer ${scene.leader.name}`];
    },
    check: ({ findings }) =>
      expect(findings.map(({ title }) => title)).toEqual(['Disk or network is slow']),
  },
};

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

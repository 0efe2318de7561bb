import { describe } from 'vitest';
import { inFull } from '../support/full.ts';
import { damageFollower, fillTo, MIB } from './incidents.ts';
import { type Incident, onAll, testIncidents } from './name-causes.ts';

const QUOTA = `--quota-backend-bytes=${16 * MIB}`;

const INCIDENTS: Record<string, Incident> = {
  'a smaller quota on one member': {
    options: {
      beforeStart: (cluster) => cluster.at(1).setFlag('quota-backend-bytes', `${16 * MIB}`),
    },
    async cause(scene) {
      await fillTo(scene, scene.cluster.at(1), 0.85 * 16 * MIB);
      return ['quota m1'];
    },
  },
  'a full database': {
    options: { flags: [QUOTA] },
    async cause(scene) {
      await fillTo(scene, scene.leader, 32 * MIB).catch(() => {});
      return onAll('quota', scene);
    },
  },
  'a member that lost its newest keys': {
    cause: (scene) => damageFollower(scene, (rows) => rows.slice(0, -10)),
  },
  'a member that lost an older key': {
    cause: (scene) => damageFollower(scene, (rows) => rows.toSpliced(20, 1)),
  },
};

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { addMember } from '#services/testing/members.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { withCertificates } from './certificates.ts';
import { folder } from './incidents.ts';
import { type Incident, onAll, testIncidents } from './name-causes.ts';
import { ETCD_3_7, Scene } from './scene.ts';

const INCIDENTS: Record<string, Incident> = {
  'a certificate that expires tomorrow': {
    start: () => withCertificates([{}, { daysLeft: 1 }, {}]),
    cause: async () => ['certificate-expiry m1'],
  },
  'expired certificates': {
    start: () => withCertificates([0, 1, 2].map(() => ({ daysLeft: -1 }))),
    cause: async ({ endpoints }) =>
      endpoints.map((url) => `certificate-expiry ${new URL(url).host}`),
  },
  'a voter that never started': {
    async cause(scene) {
      return [`member-unstarted ${await addUnstarted(scene, 'voter')}`, 'even-voters'];
    },
  },
  'a learner that never started': {
    cause: async (scene) => [`member-unstarted ${await addUnstarted(scene, 'learner')}`],
  },
  'an unfinished upgrade': {
    isPossible: builtEtcd('3.6.17') !== undefined,
    async start() {
      const program = join(folder(), 'etcd');
      symlinkSync(builtEtcd('3.6.17') as string, program);
      const scene = await Scene.start({ command: [program] });
      const [upgraded] = scene.followers;
      await until('the cluster has a version', () => /cluster-version":"3.6/.test(upgraded.log));
      await upgraded.kill('SIGTERM');
      rmSync(program);
      symlinkSync(ETCD_3_7 as string, program);
      await upgraded.start();
      return scene;
    },
    cause: async () => ['version-skew'],
  },
  'etcd 3.5.4': {
    isPossible: builtEtcd('3.5.4') !== undefined,
    options: { command: [builtEtcd('3.5.4') as string] },
    cause: async (scene) => onAll('unsafe-version', scene),
  },
  'four voters': { options: { count: 4 }, cause: async () => ['even-voters'] },
};

async function addUnstarted(scene: Scene, kind: 'voter' | 'learner'): Promise<string> {
  await addMember(scene.etcd, `http://${await closedEndpoint()}`, kind);
  const { members } = await scene.etcd.memberList();
  return idToHex(members.find(({ name }) => name === '')?.ID ?? 0n);
}

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));

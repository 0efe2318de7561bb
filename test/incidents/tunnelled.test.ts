/** The checks that open new connections, through a real SSH host. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { hasSshd, startSshd } from '#remote/testing/sshd.ts';
import { causesOf } from '#services/diagnosis/testing/recordings.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { inFull } from '../support/full.ts';
import { CONDITIONS, REPAIRED } from './conditions.ts';
import { folder } from './incidents.ts';
import type { Incident } from './name-causes.ts';
import { ETCD_3_7, Scene } from './scene.ts';

const NAMES = [
  'a split brain',
  'three clusters behind one address',
  'a member that waits for a quorum',
] as const;

describe.skipIf(ETCD_3_7 === undefined || !hasSshd)(
  'through SSH, the app names the cause',
  inFull,
  () => {
    test.each(NAMES)('of %s', async (name) => {
      const sshd = await startSshd();
      const config = join(sshd.dir, 'ssh_config');
      writeFileSync(config, `Host *\n  StrictHostKeyChecking accept-new\n${readFileSync(config)}`);
      vi.stubEnv('PATH', sshd.path);
      onTestFinished(async () => {
        vi.unstubAllEnvs();
        await sshd.close();
      });
      const { start, options, cause }: Incident = { ...CONDITIONS, ...REPAIRED }[name];
      const scene = await (start?.() ?? Scene.start(options));
      const causes = await cause(scene);
      const app = await openApp(folder());
      onTestFinished(() => app.close());
      const client = new TestClient(app);
      const via = { kind: 'ssh', host: 'bastion' } as const;
      const { id: clusterId } = await client.call('clusters.addRemote', {
        name,
        endpoints: scene.endpoints,
        via,
      });
      const { diagnosis } = await client.call('diagnosis.run', { clusterId, depth: 'full' });
      expect(causesOf(diagnosis.findings)).toEqual(causes);
    });
  },
);

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ClusterSupervisor } from './cluster-supervisor.ts';
import { composeDefinition } from './definition.ts';
import { withNewData } from './node-data.ts';
import { rootPassword, stageRootPassword, storedRootPassword } from './root-password.ts';
import { tempDir } from './testing/fixtures.ts';

it.each([
  { hasSwitched: false, staged: 'new' },
  { hasSwitched: false, staged: undefined },
  { hasSwitched: true, staged: 'new' },
  { hasSwitched: true, staged: undefined },
])(
  'has the password of the current data after a killed reset (switched: $hasSwitched, staged: $staged)',
  async ({ hasSwitched, staged }) => {
    const clusterDir = await tempDir();
    await mkdir(join(clusterDir, 'tls'));
    const old = await rootPassword(clusterDir);
    const before = composeDefinition({
      id: 'dev',
      name: 'dev',
      nodes: 1,
      basePort: 24_790,
      secure: true,
    });
    const after = withNewData(before);
    await stageRootPassword(clusterDir, after, staged);
    const definition = hasSwitched ? after : before;
    (await ClusterSupervisor.open({ definition, clusterDir })).dispose();
    expect(await storedRootPassword(clusterDir)).toBe(hasSwitched ? staged : old);
  },
);

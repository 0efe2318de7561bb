import { randomUUID } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { finalItem } from '#services/testing/history-scene.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

const QUOTA_BYTES = 64 * 1024 ** 2;

it.runIf(hasEtcd)(
  'names the writer of a nearly full database, as the plan’s first step',
  inFull,
  async () => {
    const member = await startMember('etcd', ['--quota-backend-bytes', String(QUOTA_BYTES)]);
    onTestFinished(() => member.dispose());
    for (let i = 0; (await member.client.status()).dbSize < 0.81 * QUOTA_BYTES; i++) {
      await member.client.put(`/large/${i}`, 'v'.repeat(50_000));
    }
    const upload = () =>
      void member.client.put(`/uploads/${randomUUID()}`, 'v'.repeat(2_000)).catch(() => {});
    const writer = setInterval(upload, 50);
    onTestFinished(() => clearInterval(writer));
    const target = ['--endpoints', member.address, '--data-dir', await tempDir()];

    const { steps } = JSON.parse(
      (await runInProcess(['doctor', '--json', '--no-hash', ...target])).stdout,
    );
    const [, args = ''] = /(storage growth.*)/.exec(steps[0].command) ?? [];
    const [text, json] = await Promise.all([
      runInProcess(args.split(' ')),
      runInProcess([
        'storage',
        'growth',
        '--json',
        '--endpoints',
        member.address,
        '--data-dir',
        await tempDir(),
      ]),
    ]);
    expect(text).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/KiB .* \/uploads\/\*\n$/),
    });
    expect(JSON.parse(json.stdout).targets).toMatchObject([{ key: '/uploads/', kind: 'prefix' }]);

    const app = await openApp(await tempDir());
    onTestFinished(() => app.close());
    const client = new TestClient(app);
    const profile = { name: 'far', endpoints: [member.address] };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);
    const { items } = client.open('cluster.overview', { clusterId });
    await finalItem(client, 'storage.sampleWrites', { clusterId, durationMs: 1_000 });
    await until('the plan names the writer', () =>
      items.at(-1)?.diagnosis.steps[0]?.text.text.includes('/uploads/*'),
    );
  },
);

/** Records a real Kubernetes API server from its start, and under as much load as it can take. */
import { expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { inParallel } from '../shared/parallel.ts';
import { openApp, TestClient, text } from '../testing/client.ts';
import { requestJsonLine } from './json-lines.ts';

const OBJECTS = 500;
const WRITERS = 32;
const NAMESPACE = '/api/v1/namespaces/default';

it.runIf(hasKubernetes)(
  'records every write of kube-apiserver, and masks its Secrets',
  inFull,
  async () => {
    const dataDir = tempDir();
    const member = await startMember('raftdeck');
    const app = await openApp(dataDir);
    let kubernetes: TestKubernetes | undefined;
    try {
      const client = new TestClient(app);
      const profile = { name: 'kubernetes', endpoints: [member.clientUrl] };
      const { id: clusterId } = await client.call('clusters.addRemote', profile);
      const { items } = client.open('clients.requests', {
        clusterId,
        record: true,
        withMessages: true,
      });
      await until('the recording', () => items.length > 0);

      const server = await TestKubernetes.start([member.clientUrl]);
      kubernetes = server;
      const names = Array.from({ length: OBJECTS }, (_, i) => `map-${i}`);
      await inParallel(names, WRITERS, async (name) => {
        await server.ask('POST', `${NAMESPACE}/configmaps`, { metadata: { name } });
        await server.ask('PATCH', `${NAMESPACE}/configmaps/${name}`, { data: { a: 'b' } });
      });
      const secret = { metadata: { name: 'login' }, stringData: { password: 'hunter2' } };
      await server.ask('POST', `${NAMESPACE}/secrets`, secret);
      await expect(server.ask('POST', `${NAMESPACE}/secrets`, secret)).rejects.toThrow(
        'AlreadyExists',
      );

      const rows = () => items.flatMap((batch) => batch.rows);
      const conflict = await until('the conflict', () =>
        rows().find(
          ({ span, isFailure }) => isFailure && text(span?.key).endsWith('/default/login'),
        ),
      );
      expect(conflict.reasons).toMatchObject([{ target: 'mod_revision', expected: '0' }]);
      expect(requestJsonLine(conflict)).toContain('"valueMasked":true');
      expect(items.at(-1)).toMatchObject({ dropped: 0, interruptions: 0 });

      // Every revision since the empty store belongs to a recorded write.
      const last = conflict.revision ?? 0;
      expect(last).toBeGreaterThan(2 * OBJECTS);
      const missing = () => {
        const writes = rows().filter(({ method, isFailure }) => method === 'Txn' && !isFailure);
        const seen = new Set(writes.map(({ revision }) => revision));
        return Array.from({ length: last - 1 }, (_, i) => i + 2).filter((one) => !seen.has(one));
      };
      await expect.poll(missing).toEqual([]);

      const lists = client.open('clients.follow', { clusterId });
      const { clients } = await until('the clients', () => lists.items[0]);
      const others = clients.filter(({ isOwn, isConnected }) => isConnected && !isOwn);
      expect(others.reduce((sum, { watches }) => sum + watches, 0)).toBeGreaterThan(20);
      // Its dozens of connections are one client.
      if (process.platform !== 'linux') return;
      expect(others.find(({ watches }) => watches > 20)?.name).toBe('kube-apiserver');
    } finally {
      await kubernetes?.dispose();
      await app.close('stop');
      await member.dispose();
      removeDir(dataDir);
    }
  },
);

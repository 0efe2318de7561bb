/** Reads what a real API server has stored: the keys of its KMS plugin, and the managers of its changes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findWriter } from '#common/kubernetes/field-manager.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { inFull } from '#test/support/full.ts';
import { useStore } from '#test/support/kubernetes-store.ts';
import { KmsPlugin } from './testing/kms-plugin.ts';

const OLD_KEY = 'arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab';
const NEW_KEY = 'arn:aws:kms:eu-west-1:111122223333:key/0987dcba-09fe-87dc-65ba-ab0987654321';

describe.skipIf(!hasEtcd || !hasKubernetes)(
  'a real API server',
  { ...inFull, timeout: 180_000 },
  () => {
    const { servers, dir, connect, inventoryOf } = useStore();

    async function start(flags: Record<string, string> = {}): Promise<TestKubernetes> {
      const kubernetes = await TestKubernetes.start([servers.member.clientUrl], flags);
      onTestFinished(() => kubernetes.dispose());
      return kubernetes;
    }

    it('has its objects counted by KMS key ID after a rotation, and without an ID for KMS v1', async () => {
      const plugin = new KmsPlugin(OLD_KEY);
      await plugin.listen(join(dir, 'kms.sock'));
      onTestFinished(() => plugin.dispose());
      const endpoint = `unix://${join(dir, 'kms.sock')}`;
      const resources = [
        {
          resources: ['secrets'],
          providers: [{ kms: { apiVersion: 'v2', name: 'vault', endpoint } }],
        },
        {
          resources: ['podtemplates'],
          providers: [{ kms: { apiVersion: 'v1', name: 'legacy', endpoint } }],
        },
      ];
      const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
      writeFileSync(join(dir, 'kms.json'), JSON.stringify({ ...type, resources }));
      const kubernetes = await start({
        'encryption-provider-config': join(dir, 'kms.json'),
        'feature-gates': 'KMSv1=true',
      });
      const create = (resource: string, name: string, fields = {}) =>
        kubernetes.ask('POST', `/api/v1/namespaces/default/${resource}`, {
          metadata: { name },
          ...fields,
        });
      for (const name of ['a', 'b', 'c']) await create('secrets', name);
      await create('podtemplates', 't', {
        template: { spec: { containers: [{ name: 'c', image: 'c' }] } },
      });

      plugin.keyId = NEW_KEY;
      // A health check makes the API server read the plugin's status, which it otherwise does once a minute.
      const usedKeys = () => kubernetes.ask('GET', '/healthz').then(() => plugin.usedKeyIds);
      await expect.poll(usedKeys, { timeout: 90_000, interval: 500 }).toContain(NEW_KEY);
      await kubernetes.ask('GET', '/healthz');
      await create('secrets', 'd');

      const { encryption } = await inventoryOf(await connect());
      expect(encryption).toMatchObject([
        { provider: 'kms', keyName: 'legacy', keyId: null, count: 1, secrets: 0 },
        { provider: 'kms', keyName: 'vault', keyId: NEW_KEY, count: 1, secrets: 1 },
        { provider: 'kms', keyName: 'vault', keyId: OLD_KEY, count: 3, secrets: 3 },
      ]);
    });

    it('has each change attributed to its manager or to none', async () => {
      const kubernetes = await start();
      /** Sends a patch as a manager, and returns the writer that the two versions of `object` prove. */
      const writerOf = async (object: string, path: string, manager: string, patch: object) => {
        const before = await kubernetes.ask('GET', object);
        await kubernetes.ask('PATCH', `${path}?fieldManager=${manager}`, patch);
        return findWriter(before, await kubernetes.ask('GET', object));
      };

      const scalers = (version: string) =>
        `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`;
      await kubernetes.ask('POST', `${scalers('v1')}?fieldManager=helm`, {
        metadata: { name: 'web', labels: { team: 'shop' } },
        spec: {
          maxReplicas: 5,
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
        },
      });
      const scaler = `${scalers('v2')}/web`;
      const edit = (manager: string, patch: object) => writerOf(scaler, scaler, manager, patch);
      expect(await edit('helm', { spec: { maxReplicas: 9 } })).toBe('helm');
      expect(await edit('other', { metadata: { labels: { team: null } } })).toBeUndefined();
      expect(await edit('other', { metadata: { labels: { tier: 'web' } } })).toBe('other');

      const deployments = '/apis/apps/v1/namespaces/default/deployments';
      const labels = { app: 'web' };
      await kubernetes.ask('POST', `${deployments}?fieldManager=helm`, {
        metadata: { name: 'web' },
        spec: {
          replicas: 3,
          selector: { matchLabels: labels },
          template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } },
        },
      });
      const scale = (manager: string, replicas: number) =>
        writerOf(`${deployments}/web`, `${deployments}/web/scale`, manager, { spec: { replicas } });
      expect(await scale('kubectl', 5)).toBe('kubectl');
      expect(await scale('kube-controller-manager', 8)).toBe('kube-controller-manager');
      expect(await scale('kubectl', 0)).toBeUndefined();
    });
  },
);

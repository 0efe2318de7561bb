/** Recovers a Helm release from a namespace that is still terminating, by running the commands that the export prints. */
import { execFile } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { has, programPath } from '#test/support/programs/find.mjs';

const CHART = join(import.meta.dirname, 'testing', 'chart');
const SETTLED = { timeout: 90_000, interval: 500 };

it.skipIf(!hasKubernetes || !has('bash', 'etcd', 'helm', 'kubectl', 'kube-controller-manager'))(
  'binds the claim again, and lets Helm upgrade the release without resetting its replicas',
  { ...inFull, timeout: 240_000 },
  async () => {
    const etcd = await startMember('etcd');
    onTestFinished(() => etcd.dispose());
    const kubernetes = await TestKubernetes.start([etcd.clientUrl]);
    onTestFinished(() => kubernetes.dispose());
    kubernetes.startControllers();
    const { dir, kubeconfig } = kubernetes;
    const folders = [programPath('helm'), programPath('kubectl')].map((path) => dirname(path));
    const env = { PATH: folders.join(delimiter), HOME: dir, KUBECONFIG: kubeconfig, CHART };
    const run = async (line: string): Promise<string> =>
      (await promisify(execFile)(programPath('bash'), ['-c', line], { env })).stdout;
    const read = (object: string, path: string) =>
      run(`kubectl get -n billing ${object} --ignore-not-found -o 'jsonpath={${path}}'`);
    const manifests = (...args: string[]) =>
      runInProcess([
        ...['keys', 'manifests', '-n', 'billing', '--secrets', ...args],
        ...['--endpoints', etcd.clientUrl, '--data-dir', join(dir, 'data')],
      ]);

    await kubernetes.ask('POST', '/apis/storage.k8s.io/v1/storageclasses', {
      metadata: {
        name: 'local',
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
      provisioner: 'kubernetes.io/no-provisioner',
    });
    await kubernetes.ask('POST', '/api/v1/persistentvolumes', {
      metadata: { name: 'disk-1' },
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        hostPath: { path: '/data' },
        storageClassName: 'local',
      },
    });
    await run('helm install ledger "$CHART" -n billing --create-namespace --set tag=1');
    await run('kubectl scale -n billing deployment/api --replicas=3');
    await kubernetes.ask('POST', '/api/v1/namespaces/billing/configmaps', {
      metadata: { name: 'held', finalizers: ['example.com/operator'] },
    });
    await expect.poll(() => read('pvc/data', '.status.phase'), SETTLED).toBe('Bound');
    await run('kubectl delete namespace billing --wait=false');
    await expect.poll(() => read('pv/disk-1', '.status.phase'), SETTLED).toBe('Released');

    const { code, stderr } = await manifests('-o', join(dir, 'billing backup.yaml'));
    expect(code, stderr).toBe(0);
    expect(stderr).toContain('Wait until it is gone before you apply the file: billing.');
    const commands = [...stderr.matchAll(/run: (kubectl .*)/g)].map(([, line]) => line);
    // The commands start while the finalizer still holds the namespace.
    await Promise.all([
      run(commands.join(' && ')),
      run(`kubectl patch -n billing configmap/held -p '{"metadata":{"finalizers":null}}'`),
    ]);
    await expect.poll(() => read('pvc/data', '.status.phase'), SETTLED).toBe('Bound');

    await run('helm upgrade ledger "$CHART" -n billing --set tag=2');
    expect(await read('deployment/api', '.spec.template..image')).toBe('example.com/api:2');
    expect(await read('deployment/api', '.spec.replicas')).toBe('3');
    expect(await read('pvc/data', '.spec.volumeName')).toBe('disk-1');
    expect(JSON.parse(await run('helm history ledger -n billing -o json'))).toHaveLength(2);

    await run(`kubectl delete pv/disk-1 --wait=false`);
    await run(`kubectl patch pv/disk-1 -p '{"metadata":{"finalizers":null}}'`);
    const withoutVolume = await manifests('--kind', 'pvc');
    expect(withoutVolume.stderr).toContain('their volumes no longer exist');
    expect(withoutVolume.stderr).not.toContain('pv/disk-1');
  },
);

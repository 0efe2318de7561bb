/** Deletes a namespace in a real control plane, and recovers it through kubectl apply. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { etcdctl, onPath, startMember } from '../../../test/support/cluster.ts';
import { condaProgram } from '../../../test/support/conda.mjs';
import { inFull } from '../../../test/support/full.ts';
import { said } from '../../hosts/cli/testing/in-process.ts';
import { hasKubernetes, TestKubernetes } from '../../remote/testing/kubernetes.ts';
import { TestServer } from '../../remote/testing/server.ts';

const KUBECTL = condaProgram('kubectl', 'kubectl') ?? (onPath('kubectl') ? 'kubectl' : '');
const CONTROLLERS = condaProgram('kubernetes', 'kube-controller-manager') ?? '';
const KINDS =
  'sa,cm,secret,role,rolebinding,svc,deploy,sts,pvc,job,cronjob,hpa,ingress,pdb,widgets';
const SETTLED = { timeout: 90_000, interval: 500 };

interface Listed {
  kind: string;
  metadata: { name: string; uid: string; ownerReferences?: unknown };
}

/** The API server assigns these again. */
const ASSIGNED = /^(metadata|status|clusterIPs?|(batch.kubernetes.io\/)?controller-uid)$/;

it.skipIf(!hasKubernetes || KUBECTL === '' || CONTROLLERS === '')(
  'recovers a deleted namespace from a snapshot and from history',
  { ...inFull, timeout: 240_000 },
  async () => {
    const etcd = await startMember('etcd');
    onTestFinished(() => etcd.dispose());
    const kubernetes = await TestKubernetes.start([etcd.clientUrl]);
    onTestFinished(() => kubernetes.dispose());
    const { kubeconfig, dir } = kubernetes;
    const controllers = new TestServer(
      [CONTROLLERS],
      [
        `--kubeconfig=${kubeconfig}`,
        '--secure-port=0',
        '--leader-elect=false',
        '--controllers=*,-node-lifecycle-controller',
        '--kube-api-qps=200',
      ],
    );
    onTestFinished(async () => void (await controllers.kill()));
    const kubectl = async (...args: string[]): Promise<string> => {
      const flags = ['--kubeconfig', kubeconfig, '--cache-dir', join(dir, 'cache'), '-n', 'shop'];
      return (await promisify(execFile)(KUBECTL, [...flags, ...args])).stdout;
    };
    const list = async (kinds: string): Promise<Listed[]> =>
      JSON.parse(await kubectl('get', kinds, '-o', 'json')).items;
    /** The content of each object, by kind and name. */
    const content = async () => {
      const omit = (name: string, value: unknown) =>
        ASSIGNED.test(name) || (name === 'nodePort' && value !== 30080) ? undefined : value;
      const entries = (await list(KINDS)).map((one) => [
        `${one.kind} ${one.metadata.name}`,
        JSON.parse(JSON.stringify(one, omit)),
      ]);
      return Object.fromEntries(entries);
    };
    // Two of the Deployment, one of the StatefulSet, one of the Job, and one without an owner.
    const podsExist = () => expect.poll(async () => (await list('pods')).length, SETTLED).toBe(5);
    const established = () =>
      kubectl('wait', '--for=condition=Established', 'crd/widgets.example.com');

    await kubectl('apply', '-f', join(import.meta.dirname, 'testing', 'shop.yaml'));
    await established();
    const widget = {
      apiVersion: 'example.com/v1',
      kind: 'Widget',
      metadata: { name: 'w' },
      spec: { size: 3 },
    };
    const { uid } = JSON.parse(
      await kubernetes.ask('POST', '/apis/example.com/v1/namespaces/shop/widgets', widget),
    ).metadata;
    // With this reference, the garbage collector would delete the recovered Secret.
    const ownerReferences = [
      { apiVersion: 'example.com/v1', kind: 'Widget', name: 'w', uid, controller: true },
    ];
    await kubernetes.ask('PATCH', '/api/v1/namespaces/shop/secrets/db', {
      metadata: { ownerReferences },
    });
    await podsExist();
    const before = await content();
    expect(Object.keys(before)).toEqual(
      expect.arrayContaining(['PersistentVolumeClaim data-db-0', 'Widget w']),
    );
    const snapshot = join(dir, 'backup.db');
    expect(etcdctl([etcd.clientUrl], 'snapshot', 'save', snapshot).code).toBe(0);

    await kubectl('delete', 'namespace', 'shop');
    await kubectl('delete', 'crd', 'widgets.example.com');
    const manifests = async (name: string, ...source: string[]): Promise<string> => {
      const file = join(dir, name);
      const args = ['keys', 'manifests', '-n', 'shop', '--secrets', '-o', file, ...source];
      const { code, stderr } = await said([...args, '--data-dir', join(dir, 'data')]);
      expect(code, stderr).toBe(0);
      return file;
    };
    const file = await manifests('snapshot.yaml', '--snapshot', snapshot);
    const fromHistory = await manifests('history.yaml', '--endpoints', etcd.clientUrl);
    const objectsIn = (path: string) => readFileSync(path, 'utf8').replace(/^#.*\n/gm, '');
    expect(objectsIn(fromHistory)).toBe(objectsIn(file));
    expect(
      objectsIn(file)
        .match(/^kind: .*/gm)
        ?.slice(0, 2),
    ).toEqual(['kind: Namespace', 'kind: CustomResourceDefinition']);

    // kubectl resolves all kinds before it creates any object, so the custom resource needs a second run.
    const withoutCache = ['--cache-dir', join(dir, 'empty')];
    await expect(kubectl('apply', '-f', file, ...withoutCache)).rejects.toThrow(
      /no matches for kind "Widget"/,
    );
    await established();
    await kubectl('apply', '-f', file);
    await podsExist();
    expect(await content()).toEqual(before);
    expect((await list('secrets'))[0]?.metadata).not.toHaveProperty('ownerReferences');
  },
);

/** Deletes a namespace in a real control plane, recovers it through kubectl, and compares the entire cluster. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { etcdctl, startMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { findProgram, has } from '#test/support/programs/find.ts';
import { contentOf, listEverything } from './testing/cluster-content.ts';
import { commandsIn, runScript } from './testing/run-script.ts';

const KUBECTL = findProgram('kubectl') ?? '';
const SETTLED = { timeout: 90_000, interval: 500 };

const SCHEMA = '/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties';

/** Each of these defaults would break a command that relied on kubectl's own. */
const KUBERC = {
  apiVersion: 'kubectl.config.k8s.io/v1beta1',
  kind: 'Preference',
  defaults: Object.entries({
    apply: { 'server-side': 'true', 'force-conflicts': 'true', prune: 'true' },
    create: { 'dry-run': 'client', 'save-config': 'true' },
    patch: { 'dry-run': 'server' },
    get: { 'all-namespaces': 'true', 'ignore-not-found': 'true', output: 'yaml' },
  }).map(([command, flags]) => ({
    command,
    options: Object.entries(flags).map(([name, value]) => ({ name, default: value })),
  })),
};

it.skipIf(!hasKubernetes || !has('bash', 'etcd', 'etcdctl', 'kubectl', 'kube-controller-manager'))(
  'recovers a deleted namespace from a snapshot and from history, whatever a kuberc prefers',
  { ...inFull, timeout: 240_000 },
  async () => {
    const etcd = await startMember('etcd');
    onTestFinished(() => etcd.dispose());
    const kubernetes = await TestKubernetes.start([etcd.clientUrl]);
    onTestFinished(() => kubernetes.dispose());
    const { kubeconfig, dir } = kubernetes;
    kubernetes.startControllers();
    const kubectl = async (...args: string[]): Promise<string> => {
      const flags = ['--kubeconfig', kubeconfig, '--cache-dir', join(dir, 'cache'), '-n', 'shop'];
      return (await promisify(execFile)(KUBECTL, [...flags, ...args], { maxBuffer: 2 ** 26 }))
        .stdout;
    };
    const content = async () => contentOf(await listEverything(kubectl), 'shop');
    const hasPods = (images: string) => {
      const list = async () =>
        (await kubectl('get', 'pods', '-o', 'jsonpath={..image}')).replaceAll('example.com/', '');
      return expect.poll(list, SETTLED).toBe(images);
    };
    const create = async (path: string, kind: string, fields: object): Promise<string> => {
      const object = { apiVersion: 'example.com/v1', kind, ...fields };
      return JSON.parse(
        await kubernetes.ask('POST', `/apis/example.com/v1/namespaces/${path}`, object),
      ).metadata.uid;
    };
    const manifests = (...args: string[]) =>
      runInProcess(['keys', 'manifests', '--secrets', ...args, '--data-dir', join(dir, 'data')]);
    // This folder is the home of the scripts only, so the test's own kubectl keeps its defaults.
    mkdirSync(join(dir, '.kube'), { recursive: true });
    writeFileSync(join(dir, '.kube', 'kuberc'), JSON.stringify(KUBERC));
    const run = (script: string) => runScript(kubernetes, 'bash', script);
    const paste = (printed: string) => run(commandsIn(printed));
    const live = ['--endpoints', etcd.clientUrl];

    await kubectl('apply', '-f', join(import.meta.dirname, 'testing', 'shop.yaml'));
    await kubectl('wait', '--for=condition=Established', 'crd', '--all');
    await create('shop/dbs', 'Database', { metadata: { name: 'x' }, spec: { size: 1 } });
    const uid = await create('shop/widgets', 'Widget', {
      metadata: { name: 'w' },
      spec: { values: { resources: null } },
      status: { id: 'ws-17' },
    });
    // With this reference, the garbage collector would delete the recovered objects.
    const ownerReferences = [
      { apiVersion: 'example.com/v1', kind: 'Widget', name: 'w', uid, controller: true },
    ];
    await create('shop/widgets', 'Widget', { metadata: { name: 'adopted', ownerReferences } });
    const core = '/api/v1/namespaces/shop';
    await kubernetes.ask('PATCH', `${core}/secrets/db`, { metadata: { ownerReferences } });
    await kubernetes.ask('PATCH', `${core}/services/legacy`, { metadata: { managedFields: [{}] } });
    await kubernetes.ask('POST', `${core}/configmaps`, {
      metadata: { name: 'page' },
      data: { html: '<a>&</a>'.repeat(14_000) },
    });
    await hasPods('db:1 shell:1 web:1 web:1 web:1 web:1 web:1');
    await kubectl('rollout', 'pause', 'deployment/paused');
    await kubectl('set', 'image', 'daemonset/agent', 'agent=example.com/agent:2');
    await kubectl('set', 'image', 'deployment/web', 'web=example.com/web:2');
    await hasPods('db:1 shell:1 web:1 web:1 web:1 web:2 web:2');
    await kubectl('wait', '--for=jsonpath={.status.observedGeneration}=2', 'daemonset/agent');
    const snapshot = join(dir, 'backup.db');
    expect(etcdctl([etcd.clientUrl], 'snapshot', 'save', snapshot).code).toBe(0);

    // The snapshot's definition would erase this field in every namespace.
    const addField = [{ op: 'add', path: `${SCHEMA}/backup`, value: { type: 'string' } }];
    await kubectl('patch', 'crd/dbs.example.com', '--type=json', '-p', JSON.stringify(addField));
    await create('default/dbs', 'Database', { metadata: { name: 'y' } });
    const setField = () =>
      kubernetes.ask('PATCH', '/apis/example.com/v1/namespaces/default/dbs/y', {
        spec: { backup: 'daily' },
      });
    await expect.poll(setField, SETTLED).toContain('daily');
    const before = await listEverything(kubectl);
    await kubectl('delete', 'namespace', 'shop');

    const file = join(dir, 'shop.yaml');
    const saved = await manifests(
      '-n',
      'shop',
      '--keep-assigned',
      '--snapshot',
      snapshot,
      '-o',
      file,
    );
    expect(saved.code, saved.stderr).toBe(0);
    const text = readFileSync(file, 'utf8');
    const fromHistory = await manifests('-n', 'shop', '--keep-assigned', ...live);
    expect(fromHistory.stdout.replace(/^#.*\n/gm, '')).toBe(text.replace(/^#.*\n/gm, ''));
    const exported = parseAllDocuments(text).map(
      (one) => `${one.get('kind')} shop/${one.getIn(['metadata', 'name'])}`,
    );
    for (const { kind, metadata } of before.filter((one) => one.metadata.namespace === 'shop')) {
      const label = `${kind} shop/${metadata.name}`;
      expect(exported.includes(label), label).toBe(!text.includes(`#   ${label}\n`));
    }
    expect(exported).not.toContain('ServiceAccount shop/default');
    const generated = exported.map(
      (label) => /^(Pod|ReplicaSet|ControllerRevision) shop\/\w+/.exec(label)?.[0],
    );
    expect(generated.filter(Boolean)).toEqual([
      'ReplicaSet shop/paused',
      'ReplicaSet shop/web',
      'ControllerRevision shop/agent',
      'Pod shop/debug',
    ]);
    const { stderr } = await manifests('-n', 'shop', '--kind', 'svc,cm', ...live);
    expect(stderr).toMatch(/allocated node ports: Service shop\/web \(\d+\)\./);
    expect(stderr).toContain('available: Service shop/legacy (10.0.0.9, 30008).');

    // The preferences are in effect, and the last command notices that nothing has been recovered yet.
    expect((await run(`kubectl apply --dry-run=client -f '${file}'`)).stderr).toContain(
      '--server-side',
    );
    const check = commandsIn(saved.stderr).split('\n').at(-1) ?? '';
    expect(await run(check)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('"shop" not found'),
    });
    const pasted = await paste(saved.stderr);
    expect(pasted.code, pasted.stderr).toBe(0);
    expect(pasted.stdout).toMatch(/^secret\/db +Opaque/m);
    expect(await kubectl('get', 'secret/db', '-o', 'yaml')).not.toContain('last-applied');
    await hasPods('db:1 shell:1 web:1 web:1 web:1 web:2 web:2');
    await expect.poll(content, SETTLED).toEqual(contentOf(before, 'shop'));

    await kubectl('delete', 'crd', 'dbs.example.com');
    const databases = join(dir, 'dbs.yaml');
    const defined = await manifests('--kind', 'pg', '--definitions', '-o', databases, ...live);
    expect(defined.code).toBe(0);
    // Unless kubectl has cached the kind, the custom resources need a second run.
    await paste(defined.stderr);
    await kubectl('wait', '--for=condition=Established', 'crd', '--all');
    await paste(defined.stderr);
    expect(await kubectl('get', 'dbs', '-A', '-o', 'jsonpath={.items[*].spec}')).toBe(
      '{"backup":"daily"} {"size":1}',
    );
  },
);

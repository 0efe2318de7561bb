/** Runs the commands that an export prints, in every state of a real control plane, and then deploys with Helm and kubectl. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { etcdctl, startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { has } from '#test/support/programs/find.ts';
import { AuditLog } from './testing/audit-log.ts';
import { CLAIMS, Ledger } from './testing/ledger.ts';
import { deployOthers } from './testing/other-tools.ts';
import type { PastingShell } from './testing/run-script.ts';

const CAN_RUN =
  hasKubernetes && has('bash', 'etcd', 'etcdctl', 'helm', 'kubectl', 'kube-controller-manager');
const SOURCES = ['the history', 'a snapshot'];
const UNINSTALL = 'helm uninstall ledger -n $NS';
const REINSTALL = 'helm install ledger "$CHART" -n $NS --set tag=5';

/** Each has its commands, and the claims that it deletes. */
const ACCIDENTS: Record<string, [script: string, claims: string[]]> = {
  nothing: ['', []],
  'a deleted ConfigMap': ['kubectl delete -n $NS configmap/settings', []],
  'deleted applications': [
    'kubectl delete -n $NS deployments,services --all\nkubectl delete -n $NS secret/login',
    [],
  ],
  'one deleted claim': ['kubectl delete -n $NS pvc/2024', ['2024']],
  'an uninstall': [UNINSTALL, CLAIMS],
  'an uninstall that keeps the history': [`${UNINSTALL} --keep-history`, CLAIMS],
  'a deleted namespace': ['kubectl delete namespace $NS', CLAIMS],
};

/** Returns the file of the printed commands, as they quote it. */
const fileOf = (printed: string): string => / -f ('"[^"]+"')/.exec(printed)?.[1] ?? '';

describe.skipIf(!CAN_RUN)('the printed commands', { ...inFull, timeout: 300_000 }, () => {
  let etcd: TestMember;
  let kubernetes: TestKubernetes;
  let audit: AuditLog;
  /** The content after both deployments, in a namespace without an accident and a recovery. */
  let undisturbed: Record<string, object>;
  let count = 0;
  beforeAll(async () => {
    etcd = await startMember('etcd');
    audit = await AuditLog.create();
    kubernetes = await TestKubernetes.start([etcd.clientUrl], {
      'etcd-compaction-interval': '0',
      'disable-admission-plugins': '',
      ...audit.flags,
    });
    kubernetes.startControllers();
    await kubernetes.ask('POST', '/apis/storage.k8s.io/v1/storageclasses', {
      metadata: {
        name: 'local',
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
      provisioner: 'kubernetes.io/no-provisioner',
    });
    undisturbed = await (await install()).deployTwice();
  }, 180_000);
  afterAll(async () => {
    await kubernetes?.dispose();
    await etcd?.dispose();
    await audit?.dispose();
  });

  async function install(): Promise<Ledger> {
    const ledger = new Ledger(kubernetes, etcd.clientUrl, audit, `billing-${++count}`);
    await ledger.install();
    return ledger;
  }

  async function suffer(ledger: Ledger, accident: string): Promise<void> {
    const [script = '', claims] = ACCIDENTS[accident] ?? [];
    await ledger.run(script);
    await ledger.untilVolumes('Released', claims);
  }

  const exportAll = (ledger: Ledger, source: string[], ...more: string[]): Promise<string> =>
    ledger.export('-n', ledger.namespace, '--secrets', ...source, ...more);

  async function recover(ledger: Ledger, printed: string, shell?: PastingShell): Promise<void> {
    await ledger.expectHealthy(`after the first run:\n${await ledger.paste(printed, shell)}`);
    await ledger.expectHealthy(`after the second run:\n${await ledger.paste(printed, shell)}`);
    await deploy(ledger);
  }

  async function deploy(ledger: Ledger): Promise<void> {
    expect(await ledger.deployTwice()).toEqual(undisturbed);
    await ledger.expectHealthy('after the deployments');
  }

  it('are compared with deployments that change the image and the port, and drop a variable', () => {
    const text = JSON.stringify(undisturbed);
    expect(text.match(/"image":"[^"]+:9"/g)).toHaveLength(5);
    expect(text.match(/"port":\d+/g)).toEqual(Array(5).fill('"port":8080'));
    expect(text).not.toContain('DROPPED');
  });

  it.concurrent.each(
    Object.keys(ACCIDENTS).flatMap((accident) => SOURCES.map((source) => [source, accident])),
  )('recover the release from %s after %s', async (source, accident) => {
    const ledger = await install();
    const flags = source === 'the history' ? [...ledger.live, '--deleted'] : ledger.snapshot();
    await suffer(ledger, accident);
    await recover(ledger, await exportAll(ledger, flags));
  });

  it.concurrent('recover an uninstalled release from its deletions, which lack a kept record', async () => {
    const ledger = await install();
    await suffer(ledger, 'an uninstall that keeps the history');
    const { stdout } = await ledger.raftdeck(
      'keys',
      'list',
      '/registry/',
      '--deleted',
      '--json',
      ...ledger.live,
    );
    const keys = [
      ...new Set(stdout.match(new RegExp(`/registry/[^"]+/${ledger.namespace}/[^"]+`, 'g'))),
    ];
    expect(keys.join()).not.toContain('sh.helm.release');
    const rollback = `helm rollback ledger 2 --namespace ${ledger.namespace}`;
    expect(await ledger.export(...keys, '--no-secrets', ...ledger.live)).toContain(rollback);
    // Without its objects, the release stays uninstalled.
    expect(await exportAll(ledger, ledger.live)).toContain(rollback);
    await recover(ledger, await ledger.export(...keys, '--secrets', ...ledger.live));
  });

  it.concurrent.each([
    ['upgraded', 'helm upgrade ledger "$CHART" -n $NS --set tag=5'],
    [
      'upgraded and uninstalled',
      `helm upgrade ledger "$CHART" -n $NS --set tag=5\n${UNINSTALL} --keep-history`,
    ],
  ])('recover a release that was %s after the snapshot', async (change, script) => {
    const ledger = await install();
    const snapshot = ledger.snapshot();
    await ledger.run(script);
    if (change !== 'upgraded') await ledger.untilVolumes('Released');
    await recover(ledger, await exportAll(ledger, snapshot));
  });

  it.concurrent('give a reinstalled release its volumes back, and keep its new objects', async () => {
    const ledger = await install();
    const snapshot = ledger.snapshot();
    await ledger.run(`${UNINSTALL}\n${REINSTALL}`);
    await ledger.untilVolumes('Released');
    const printed = await exportAll(ledger, snapshot);
    for (const _ of ['first', 'second']) {
      await ledger.paste(printed);
      await ledger.untilVolumes('Bound');
    }
    expect(await ledger.deployTwice()).toEqual({
      ...undisturbed,
      'Deployment api': { ...undisturbed['Deployment api'], replicas: 1 },
      'Secret signing': {},
    });
  });

  it.concurrent.each(SOURCES)('wait for a terminating namespace, from %s', async (source) => {
    const ledger = await install();
    await kubernetes.ask('POST', `/api/v1/namespaces/${ledger.namespace}/configmaps`, {
      metadata: { name: 'held', finalizers: ['example.com/operator'] },
    });
    const flags = source === 'the history' ? ledger.live : ledger.snapshot();
    await ledger.run('kubectl delete namespace $NS --wait=false');
    await ledger.untilVolumes('Released');
    const printed = await exportAll(ledger, flags);
    // The commands start while the finalizer still holds the namespace.
    await Promise.all([
      recover(ledger, printed),
      kubernetes.ask('PATCH', `/api/v1/namespaces/${ledger.namespace}/configmaps/held`, {
        metadata: { finalizers: null },
      }),
    ]);
  });

  it.concurrent('keep bound volumes, name a changed object, and leave going back to kubectl replace', async () => {
    const ledger = await install();
    const volumes = CLAIMS.map((claim) => `/registry/persistentvolumes/${ledger.volumeOf(claim)}`);
    await ledger.paste(await ledger.export(...volumes, ...ledger.live));
    const { revision } = JSON.parse(
      etcdctl([etcd.clientUrl], 'get', '/', '-w', 'json').stdout,
    ).header;
    const before = [...ledger.live, '--rev', String(revision)];
    await ledger.run(`kubectl delete -n $NS deployment/client
      kubectl patch -n $NS configmap/settings -p '{"data":{"tag":"edited"}}'`);
    const printed = await exportAll(ledger, before);
    expect(printed).toContain(
      `keep their present content: ConfigMap ${ledger.namespace}/settings.`,
    );
    await ledger.paste(printed);
    const read = "kubectl get -n $NS configmap/settings -o 'jsonpath={.data.tag}'";
    expect(await ledger.run(read)).toBe('edited');
    const alone = await exportAll(ledger, before, '--kind', 'configmap', '--name', 'settings');
    await ledger.run(`kubectl replace -f ${fileOf(alone)}`);
    expect(await ledger.run(read)).toBe('1');
    await ledger.expectHealthy('after the replacement');
  });

  it.concurrent.each(['gone', 'available', 'bound to another claim', 'released by another claim'])(
    'bind one volume, and do not change a second one that is %s',
    async (state) => {
      const ledger = await install();
      const printed = await exportAll(ledger, ledger.snapshot());
      await suffer(ledger, 'an uninstall');
      // The command for this volume comes first.
      const volume = `pv/${ledger.volumeOf('2024')}`;
      if (state === 'gone') await ledger.run(`kubectl delete ${volume}`);
      else {
        const claim = { namespace: 'default', name: ledger.namespace };
        const claimRef = { ...claim, uid: null, resourceVersion: null };
        await ledger.run(`kubectl patch ${volume} -p '${JSON.stringify({ spec: { claimRef } })}'`);
        await ledger.untilVolumes('Available', ['2024']);
      }
      if (state.endsWith('another claim')) {
        await kubernetes.ask('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
          metadata: { name: ledger.namespace },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
        });
        await ledger.untilVolumes('Bound', ['2024']);
      }
      if (state.startsWith('released')) {
        await ledger.run('kubectl delete -n default pvc/$NS');
        await ledger.untilVolumes('Released', ['2024']);
      }
      const read = () =>
        ledger.run(`kubectl get ${volume} --ignore-not-found -o 'jsonpath={.spec}'`);
      const before = await read();
      expect(await ledger.paste(printed)).toMatch(
        state === 'gone' ? /not found/ : /The request is invalid/,
      );
      await ledger.untilVolumes('Bound', ['data']);
      expect(await read()).toBe(before);
      if (state !== 'gone') return;
      const withoutVolume = await exportAll(ledger, ledger.live);
      expect(withoutVolume).toContain('their volumes no longer exist');
      expect(withoutVolume).not.toContain(volume);
    },
  );

  it.concurrent.each([
    ['has lost its pull secret on purpose', 'kept', [], undefined],
    ['was re-created', 'deleted', undefined, [{ name: 'registry' }]],
    [
      'was re-created and given another pull secret',
      'deleted',
      [{ name: 'own' }],
      [{ name: 'own' }],
    ],
  ])('handle a default account that %s', async (_, fate, imagePullSecrets, expected) => {
    const ledger = await install();
    const path = `/api/v1/namespaces/${ledger.namespace}/serviceaccounts/default`;
    const annotations = { 'example.com/role': `arn:aws:iam::1:role/a?b, {"it's": [1]}\n键` };
    const settings = {
      metadata: { annotations, labels: { no: '007' } },
      automountServiceAccountToken: false,
    };
    await kubernetes.ask('PATCH', path, settings);
    const printed = await exportAll(ledger, ledger.snapshot());
    if (fate === 'deleted')
      await ledger.run(`kubectl delete -n $NS serviceaccount/default
        kubectl wait -n $NS serviceaccount/default --for=create`);
    await kubernetes.ask('PATCH', path, { imagePullSecrets });
    await ledger.paste(printed);
    const first = JSON.parse(await kubernetes.ask('GET', path));
    expect(first).toMatchObject(settings);
    expect(first.imagePullSecrets).toEqual(expected);
    await ledger.paste(printed);
    expect(JSON.parse(await kubernetes.ask('GET', path))).toEqual(first);
  });

  it.concurrent.each(SOURCES)(
    'charge a full quota only for missing objects, from %s',
    async (source) => {
      const ledger = await install();
      const untilUsed = (count: number) =>
        `kubectl wait -n $NS quota/full --timeout=90s '--for=jsonpath={.status.used.configmaps}=${count}'`;
      // The cluster's own ConfigMap and that of the chart come first in the file.
      await ledger.run(`kubectl create -n $NS configmap tea --from-literal=name=茶
      kubectl create -n $NS quota full --hard=configmaps=3,count/serviceaccounts=9
      ${untilUsed(3)}`);
      const flags = source === 'the history' ? [...ledger.live, '--deleted'] : ledger.snapshot();
      const printed = await exportAll(ledger, flags);
      const readQuota = () => ledger.run('kubectl get -n $NS quota/full -o yaml');
      const quota = await readQuota();
      await ledger.paste(printed);
      expect(await readQuota()).toBe(quota);
      await suffer(ledger, 'deleted applications');
      await ledger.run(`kubectl delete -n $NS configmap/tea\n${untilUsed(2)}`);
      await recover(ledger, printed);
      expect(await ledger.run("kubectl get -n $NS configmap/tea -o 'jsonpath={.data.name}'")).toBe(
        '茶',
      );
    },
  );

  it.concurrent('keep the null values of a custom resource, beside an object of an unknown kind', async () => {
    const ledger = new Ledger(kubernetes, etcd.clientUrl, audit, 'widgets');
    const schema = {
      openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    };
    await ledger.run('kubectl create namespace $NS');
    const spec = { limit: null };
    for (const kind of ['Gadget', 'Widget']) {
      const plural = `${kind.toLowerCase()}s`;
      await kubernetes.ask('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        metadata: { name: `${plural}.example.com` },
        spec: {
          group: 'example.com',
          scope: 'Namespaced',
          names: { kind, plural },
          versions: [{ name: 'v1', served: true, storage: true, schema }],
        },
      });
      const object = { apiVersion: 'example.com/v1', kind, metadata: { name: 'a' }, spec };
      await ledger.run(`kubectl wait crd/${plural}.example.com --for=condition=Established`);
      await kubernetes.ask('POST', `/apis/example.com/v1/namespaces/widgets/${plural}`, object);
    }
    const printed = await exportAll(ledger, ledger.live);
    await ledger.run('kubectl delete -n $NS crd/gadgets.example.com widgets.example.com/a');
    await ledger.paste(printed);
    const widget = await kubernetes.ask('GET', '/apis/example.com/v1/namespaces/widgets/widgets/a');
    expect(JSON.parse(widget).spec).toEqual(spec);
  });

  it.concurrent('of the changelog free the objects that 0.11.0 has applied', async () => {
    const ledger = await install();
    const snapshot = ledger.snapshot();
    await suffer(ledger, 'a deleted ConfigMap');
    const file = fileOf(await exportAll(ledger, snapshot));
    await ledger.run(
      `kubectl apply --field-manager=recovery --server-side --force-conflicts -f ${file}`,
    );
    await expect(ledger.run(deployOthers('next'))).rejects.toThrow('conflict with "recovery"');
    const changelog = readFileSync(join(import.meta.dirname, '../../../CHANGELOG.md'), 'utf8');
    const [free = 'false'] = /kubectl patch -f FILE .+/.exec(changelog) ?? [];
    for (const _ of ['first', 'second']) await ledger.run(free.replace('FILE', () => file));
    await deploy(ledger);
  });

  for (const shell of ['fish', 'powershell'] as const) {
    it.skipIf(!has(shell))(`recover the release in ${shell}`, async () => {
      const ledger = await install();
      await suffer(ledger, 'a deleted namespace');
      const detection = vi.spyOn(await import('#hosts/cli/environment.ts'), 'userShell');
      onTestFinished(() => detection.mockRestore());
      detection.mockReturnValue(shell);
      await recover(ledger, await exportAll(ledger, ledger.live, '--deleted'), shell);
    });
  }

  // This test comes last, because it compacts the history of all others.
  it('name the rollback if the record from before the uninstall has been compacted', async () => {
    const ledger = await install();
    const printed = await ledger.export(
      '-n',
      ledger.namespace,
      '--kind',
      'deployment,service,pvc,configmap',
      ...ledger.live,
    );
    const secret = await ledger.export(
      `/registry/secrets/${ledger.namespace}/signing`,
      '--secrets',
      ...ledger.live,
    );
    await suffer(ledger, 'an uninstall that keeps the history');
    const { revision } = JSON.parse(
      etcdctl([etcd.clientUrl], 'get', '/', '-w', 'json').stdout,
    ).header;
    expect(etcdctl([etcd.clientUrl], 'compaction', String(revision)).code).toBe(0);
    const [rollback = 'false'] =
      /helm rollback [^.]+/.exec(await exportAll(ledger, ledger.live)) ?? [];
    await ledger.paste(printed + secret);
    await ledger.run(rollback);
    await recover(ledger, printed);
  });
});

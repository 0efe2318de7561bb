/** Runs the commands that an export prints, in every state of a real control plane, and then upgrades the Helm release. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { etcdctl, startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { has } from '#test/support/programs/find.mjs';
import { CLAIMS, Ledger, type PastingShell } from './testing/ledger.ts';

const CAN_RUN =
  hasKubernetes && has('bash', 'etcd', 'etcdctl', 'helm', 'kubectl', 'kube-controller-manager');
const SOURCES = ['the history', 'a snapshot'];
const UNINSTALL = 'helm uninstall ledger -n $NS';
const REINSTALL = 'helm install ledger "$CHART" -n $NS --set tag=5';

/** Each has its commands, and the claims that it deletes. */
const ACCIDENTS: Record<string, [script: string, claims: string[]]> = {
  nothing: ['', []],
  'a deleted ConfigMap': ['kubectl delete -n $NS configmap/settings', []],
  'one deleted claim': ['kubectl delete -n $NS pvc/2024', ['2024']],
  'an uninstall': [UNINSTALL, CLAIMS],
  'an uninstall that keeps the history': [`${UNINSTALL} --keep-history`, CLAIMS],
  'a deleted namespace': ['kubectl delete namespace $NS', CLAIMS],
};

describe.skipIf(!CAN_RUN)('the printed commands', { ...inFull, timeout: 300_000 }, () => {
  let etcd: TestMember;
  let kubernetes: TestKubernetes;
  let count = 0;
  beforeAll(async () => {
    etcd = await startMember('etcd');
    kubernetes = await TestKubernetes.start([etcd.clientUrl], { 'etcd-compaction-interval': '0' });
    kubernetes.startControllers();
    await kubernetes.ask('POST', '/apis/storage.k8s.io/v1/storageclasses', {
      metadata: {
        name: 'local',
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
      provisioner: 'kubernetes.io/no-provisioner',
    });
  }, 120_000);
  afterAll(async () => {
    await kubernetes?.dispose();
    await etcd?.dispose();
  });

  async function install(): Promise<Ledger> {
    const ledger = new Ledger(kubernetes, etcd.clientUrl, `billing-${++count}`);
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
    await ledger.upgrade(printed);
    await ledger.expectHealthy('after the upgrade');
  }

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
    ['reinstalled', `${UNINSTALL}\n${REINSTALL}`],
  ])('recover a release that was %s after the snapshot', async (change, script) => {
    const ledger = await install();
    const snapshot = ledger.snapshot();
    await ledger.run(script);
    if (change !== 'upgraded') await ledger.untilVolumes('Released');
    await recover(ledger, await exportAll(ledger, snapshot));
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
      ledger.run(`kubectl patch -n $NS configmap/held -p '{"metadata":{"finalizers":null}}'`),
    ]);
  });

  it.concurrent('keep bound volumes that are in the file, also with a server-side apply', async () => {
    const ledger = await install();
    await kubernetes.ask('POST', `/api/v1/namespaces/${ledger.namespace}/configmaps`, {
      metadata: { name: 'page' },
      data: { html: 'x'.repeat(300_000) },
    });
    const volumes = CLAIMS.map((claim) => `/registry/persistentvolumes/${ledger.volumeOf(claim)}`);
    const page = `/registry/configmaps/${ledger.namespace}/page`;
    await ledger.paste(await ledger.export(...volumes, ...ledger.live));
    await ledger.paste(await ledger.export(...volumes, page, ...ledger.live));
    const snapshot = ledger.snapshot();
    await suffer(ledger, 'a deleted ConfigMap');
    await ledger.run('kubectl scale -n $NS deployment/api --replicas=2');
    const printed = await exportAll(ledger, snapshot);
    expect(printed).toMatch(/kubectl apply .*--server-side/);
    expect(await ledger.paste(printed)).toMatch(/^- +replicas: 2\n\+ +replicas: 3$/m);
    await recover(ledger, printed);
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
    ['', 'small'],
    ['--server-side', 'small'],
    ['', 'large'],
    ['--server-side', 'large'],
  ])(
    'let a later kubectl apply %s keep the fields of others, beside a %s object',
    async (flag, size) => {
      const ledger = new Ledger(kubernetes, etcd.clientUrl, `billing-${++count}`);
      await kubernetes.ask('POST', '/api/v1/namespaces', { metadata: { name: ledger.namespace } });
      const core = `/api/v1/namespaces/${ledger.namespace}`;
      const data = { html: 'x'.repeat(size === 'large' ? 300_000 : 1) };
      await kubernetes.ask('POST', `${core}/configmaps`, { metadata: { name: 'page' }, data });
      const manifest = JSON.stringify({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 'token' },
      });
      const keyAfterApply = async (): Promise<unknown> =>
        JSON.parse(
          await ledger.run(`echo '${manifest}' | kubectl apply -n $NS ${flag} -f - >&2
        kubectl get -n $NS secret/token -o json`),
        ).data?.key;
      await keyAfterApply();
      await kubernetes.ask('PATCH', `${core}/secrets/token`, { data: { key: 'dGVh' } });
      const printed = await exportAll(ledger, ledger.live);
      await ledger.paste(printed);
      expect(await keyAfterApply(), 'if it still existed').toBe('dGVh');
      await kubernetes.ask('DELETE', `${core}/secrets/token`);
      await ledger.paste(printed);
      expect(await keyAfterApply(), 'if it was deleted').toBe('dGVh');
    },
  );

  it.concurrent.each([
    ['nothing', 'alone'],
    ['nothing', 'beside a release'],
    ['a deletion', 'alone'],
    ['a deletion', 'beside a release'],
  ])('let kubectl apply change a port and drop a field after %s, %s', async (accident, where) => {
    const ledger = await install();
    const apply = (port: number, selector: object) => {
      const spec = { selector, ports: [{ name: 'http', port }] };
      const manifest = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec };
      return ledger.run(`echo '${JSON.stringify(manifest)}' | kubectl apply -n $NS -f - >&2
        kubectl get -n $NS service/web -o 'jsonpath={.spec.selector} {.spec.ports[*].port}'`);
    };
    await apply(80, { app: 'web', track: 'canary' });
    const snapshot = ledger.snapshot();
    if (accident !== 'nothing') await ledger.run('kubectl delete -n $NS service/web');
    const only = where === 'alone' ? ['--kind', 'service', '--name', 'web'] : [];
    const printed = await exportAll(ledger, snapshot, ...only);
    await ledger.paste(printed);
    await ledger.paste(printed);
    expect(await apply(8080, { app: 'web' })).toBe('{"app":"web"} 8080');
    // The healthy release needs no flag.
    await ledger.run('helm upgrade ledger "$CHART" -n $NS --set tag=9 --set port=8080');
    await ledger.expectHealthy('after the upgrade');
  });

  it.concurrent('name the flag with which an upgrade changes a port of a recovered Service', async () => {
    const ledger = await install();
    await suffer(ledger, 'an uninstall');
    const printed = await exportAll(ledger, ledger.live, '--deleted');
    await ledger.paste(printed);
    const [flag] = /--server-side=false/.exec(printed) ?? [];
    const ports =
      await ledger.run(`helm upgrade ledger "$CHART" -n $NS --set tag=9 --set port=8080 ${flag} >&2
      kubectl get -n $NS service/api -o 'jsonpath={.spec.ports[*].port}'`);
    expect(ports).toBe('8080');
    await ledger.expectHealthy('after the upgrade');
  });

  it.concurrent('keep a bound volume that was applied from its own dump', async () => {
    const ledger = await install();
    const volume = ledger.volumeOf('data');
    const printed = await ledger.export(`/registry/persistentvolumes/${volume}`, ...ledger.live);
    await ledger.run(`kubectl get pv/${volume} -o yaml | kubectl apply -f -`);
    await recover(ledger, printed);
  });

  for (const shell of ['fish', 'powershell'] as const) {
    it.skipIf(!has(shell))(`recover the release in ${shell}`, async () => {
      const ledger = await install();
      await suffer(ledger, 'an uninstall');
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

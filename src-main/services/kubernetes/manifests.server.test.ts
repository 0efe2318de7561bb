// @module-tag full
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { until } from '#base/testing/wait.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#test/support/cluster.ts';
import {
  AES_KEY,
  DEFINITION,
  encrypted,
  MARK,
  NAMESPACE,
  NODE,
  namesIn,
  refuseReplays,
  SECRET,
  SETTINGS,
  truncated,
  useStore,
  WIDGET,
} from '#test/support/kubernetes-store.ts';
import * as replay from '../keys/revisions/deletion-search.ts';
import { envelope, field } from '../kubernetes-codec/testing/protobuf.ts';
import { storedObjects } from '../kubernetes-codec/testing/stored-objects.ts';
import { CountSearch } from './count-search.ts';
import { fillStore, storedValue } from './testing/fill-store.ts';

describe.skipIf(!hasEtcd)('an export of Kubernetes objects', () => {
  const { servers, dir, put, remove, keys, putObject, connect, loadKey, reportOf } = useStore();

  it('exports a deleted namespace from history, without Secrets or partly decoded objects', async () => {
    await fillStore(servers.etcd);
    await put('/registry/configmaps/shop/cut\nkind: Evil', truncated(storedValue(SETTINGS)));
    await remove('/registry/');
    const { code, stdout, stderr } = await keys(
      'manifests',
      '--namespace',
      'shop',
      '--store',
      '/registry',
    );
    const names = namesIn(stdout);
    expect(names.slice(0, 3)).toEqual([
      'Namespace shop',
      'LimitRange limits',
      'ServiceAccount default',
    ]);
    expect(names).toEqual(
      expect.arrayContaining(['Deployment web', 'Endpoints outside', 'Pod dying']),
    );
    expect(names.join()).not.toMatch(/Secret|Event|Lease|Evil|Widget/);
    expect(stdout).not.toMatch(
      /^ {2}(uid|resourceVersion|managedFields|ownerReferences|deletionTimestamp):|^status:/m,
    );
    expect(stderr).toContain('Secret shop/db, Secret shop/pull. Add --secrets');
    expect(stderr).toContain('cannot be decoded completely: /registry/configmaps/shop/cut');
    expect(stderr).toContain('(before the deletion)');
    expect(code).toBe(1);
  });

  it.each([
    ['Namespace', '/registry/namespaces/shop', ['-n', 'shop']],
    ['CustomResourceDefinition', DEFINITION, ['--kind', 'widgets.example.com']],
  ])(
    'recovers a deleted %s with its contents, without a replay (%#)',
    async (kind, container, scope) => {
      await put(NODE.key, NODE.value);
      await putObject(container, kind);
      const created = await putObject(`${WIDGET}1`, 'Widget');
      await servers.etcd.compact({ revision: created, physical: false });
      const intact = await putObject(`${WIDGET}2`, 'Widget');
      await putObject(container, kind, MARK);
      for (const key of [`${WIDGET}1`, `${WIDGET}2`, container]) await remove(key);
      const amid = intact + 2;
      refuseReplays();

      const clusterId = await connect();
      for (const [key, revision] of [
        [container, created],
        [container, amid],
        [`${WIDGET}2`, amid],
      ] as const) {
        const listed = { kind: 'keys' as const, keys: [{ key: Buffer.from(key), revision }] };
        const report = await reportOf({ clusterId, scope: listed, withContents: true });
        expect(report, `${key} at ${revision}`).toMatchObject({
          objects: 3,
          revision: intact,
          isComplete: true,
        });
      }
      const found = await keys('manifests', ...scope);
      expect([found.code, namesIn(found.stdout).slice(-2)], found.stderr).toEqual([
        0,
        ['Widget w1', 'Widget w2'],
      ]);
      const partial = await keys('manifests', ...scope, '--rev', `${amid}`);
      expect(partial).toMatchObject({
        code: 0,
        stderr: expect.stringContaining(`Add --rev ${intact} `),
      });

      const filter = { prefix: Buffer.from(container), isKey: true, onlyDeletions: false };
      const revert = {
        clusterId,
        filter,
        revision: amid + 2,
        rules: { skipsTerminating: true },
      };
      const { items, ends } = servers.client.open('history.revertCheck', revert);
      await until('the check ends', () => ends.length > 0 || undefined);
      expect(items.at(-1)).toMatchObject({ writes: 0, terminating: 1 });
      const restored = await keys('restore', container, '--rev', `${amid}`);
      expect(restored).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('marked for deletion'),
      });
    },
  );

  it('exports an object once if its namespace and its definition were both deleted', async () => {
    await put(NODE.key, NODE.value);
    await putObject(NAMESPACE, 'Namespace');
    await putObject(DEFINITION, 'CustomResourceDefinition');
    await putObject(WIDGET, 'Widget');
    await putObject(NAMESPACE, 'Namespace', MARK);
    const revision = await putObject(DEFINITION, 'CustomResourceDefinition', MARK);
    for (const key of [WIDGET, DEFINITION, NAMESPACE]) await remove(key);
    const scope = { kind: 'keys' as const, keys: [{ key: Buffer.from(WIDGET), revision }] };
    const report = await reportOf({ clusterId: await connect(), scope, withContents: true });
    expect(report).toMatchObject({ objects: 3, isComplete: true });
  });

  it('exports selected objects from before their own deletion, or before their namespace was marked', async () => {
    await put(NODE.key, NODE.value);
    await putObject(NAMESPACE, 'Namespace');
    await putObject(DEFINITION, 'CustomResourceDefinition');
    const early = await putObject(`${WIDGET}1`, 'Widget');
    await remove(`${WIDGET}1`);
    await putObject(`${WIDGET}2`, 'Widget');
    const intact = await putObject(`${WIDGET}3`, 'Widget');
    const marked = await putObject(NAMESPACE, 'Namespace', MARK);
    for (const key of [`${WIDGET}2`, `${WIDGET}3`]) await remove(key);
    const keys = [
      { key: Buffer.from(`${WIDGET}2`), revision: marked },
      { key: Buffer.from(`${WIDGET}1`), revision: early },
    ];
    const scope = { kind: 'keys' as const, keys };
    const report = await reportOf({ clusterId: await connect(), scope, withContents: true });
    expect(report).toMatchObject({ objects: 4, revision: intact, isComplete: true });
  });

  it('warns of an export amid a deletion only if it lacks objects, and keeps the exit code', async () => {
    await put(NODE.key, NODE.value);
    await putObject(NAMESPACE, 'Namespace');
    await putObject(WIDGET, 'Widget');
    await put(SETTINGS, storedValue(SETTINGS));
    const marked = await putObject(NAMESPACE, 'Namespace', MARK);
    await remove(WIDGET);
    const outcome = async (revision: number, ...scope: string[]) => {
      const { code, stderr } = await keys('manifests', ...scope, '--rev', `${revision}`);
      return [code, stderr.includes(`Add --rev ${marked - 1} `)];
    };
    expect(await outcome(marked, '-n', 'shop')).toEqual([0, false]);
    expect(await outcome(marked + 1, '-n', 'shop')).toEqual([0, true]);
    expect(await outcome(marked + 1, '-n', 'shop', '--deleted')).toEqual([0, false]);
    expect(await outcome(marked + 1, '--kind', 'cm')).toEqual([0, false]);
    expect(await outcome(marked + 1, '--kind', 'nodes')).toEqual([0, false]);
    expect(await outcome(marked + 1, '--prefix', '/registry/')).toEqual([0, true]);
    await servers.etcd.compact({ revision: marked + 1, physical: false });
    for (const scope of ['-n shop', '-n shop --deleted', '--prefix /registry/configmaps/shop/']) {
      const { code, stderr } = await keys(
        'manifests',
        ...scope.split(' '),
        '--rev',
        `${marked + 1}`,
      );
      expect([code, stderr], scope).toEqual([0, expect.stringContaining('Use an older snapshot')]);
    }
  });

  it('names the revision before the deletion of a definition in every scope', async () => {
    await put(NODE.key, NODE.value);
    await putObject(DEFINITION, 'CustomResourceDefinition');
    await putObject(`${WIDGET}1`, 'Widget');
    const intact = await putObject(`${WIDGET}2`, 'Widget');
    await putObject(DEFINITION, 'CustomResourceDefinition', MARK);
    await remove(`${WIDGET}1`);
    const amid = `--rev ${intact + 2}`;
    for (const scope of [
      `--prefix /registry/ ${amid}`,
      `--prefix /registry/example.com/widgets/ ${amid}`,
      '--prefix /registry/example.com/widgets/',
      `--kind widgets,nodes ${amid}`,
      `-n shop ${amid}`,
    ]) {
      const { code, stderr } = await keys('manifests', ...scope.split(' '));
      expect([code, stderr], scope).toEqual([0, expect.stringContaining(`Add --rev ${intact} `)]);
    }
    await remove(`${WIDGET}2`);
    const { stderr } = await keys('manifests', '--kind', 'widgets', '--rev', `${intact + 3}`);
    expect(stderr).toContain(`revision ${intact}, from before the deletion`);
  });

  it('finds the last, short life of a namespace or kind, and reports a search with gaps', async () => {
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'widgets.example.com' },
      spec: { names: { kind: 'Widget', shortNames: ['wg'] } },
    };
    await put(NODE.key, NODE.value);
    await putObject(NAMESPACE, 'Namespace');
    await remove(NAMESPACE);
    await put(DEFINITION, JSON.stringify(definition));
    await putObject(WIDGET, 'Widget');
    const revision = await putObject(NAMESPACE, 'Namespace');
    await remove('/registry/namespaces/');
    for (const key of [DEFINITION, WIDGET]) await remove(key);
    refuseReplays();
    for (const scope of [
      '-n shop',
      '--kind wg',
      '--kind Widget',
      '--kind widgets.v1.example.com',
    ]) {
      const { code, stdout, stderr } = await keys('manifests', ...scope.split(' '));
      expect([code, namesIn(stdout).at(-1)], scope + stderr).toEqual([0, 'Widget w']);
    }
    const clusterId = await connect();
    const typed = (namespace: string) =>
      reportOf({ clusterId, scope: { kind: 'objects', namespace }, ifExpensive: 'skip' });
    expect(await typed('shop')).toMatchObject({ revision, isComplete: true });
    expect(await typed('sho')).toMatchObject({ code: 'NotFound' });

    // Reaching the real limit takes 100,000 writes.
    const { drops } = CountSearch.prototype;
    const search = vi.spyOn(CountSearch.prototype, 'drops').mockImplementation(function (
      this: CountSearch,
      ...span
    ) {
      this.isExact = false;
      return drops.apply(this, span);
    });
    onTestFinished(() => search.mockRestore());
    expect(await typed('shop')).toMatchObject({ isBeforeDeletion: true, isComplete: false });
  });

  it('reads an encrypted mark for deletion with the key, and reports it as unknown without', async () => {
    const putEncrypted = async (fields: object) => {
      const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', ...fields } };
      await put(NAMESPACE, encrypted(Buffer.from(JSON.stringify(object))));
    };
    await put(NODE.key, NODE.value);
    await putEncrypted({});
    await putObject(`${WIDGET}1`, 'Widget');
    const intact = await putObject(`${WIDGET}2`, 'Widget');
    await putEncrypted(MARK);
    for (const key of [`${WIDGET}1`, NAMESPACE]) await remove(key);
    const clusterId = await connect();
    const exportAmid = () =>
      reportOf({
        clusterId,
        scope: { kind: 'objects', resource: 'widgets' },
        revision: intact + 2,
      });
    const checkRevert = async () => {
      const { items, ends } = servers.client.open('history.revertCheck', {
        clusterId,
        filter: { prefix: Buffer.from(NAMESPACE), isKey: true, onlyDeletions: false },
        revision: intact + 3,
        rules: { skipsTerminating: true },
      });
      await until('the check ends', () => ends.length > 0 || undefined);
      return items.at(-1);
    };
    expect(await exportAmid()).toMatchObject({ isComplete: false, earlierRevision: undefined });
    expect(await checkRevert()).toMatchObject({ writes: 1, maybeTerminating: 1 });
    for (const command of [`restore ${NAMESPACE}`, `copy --prefix /registry/ --to /registry/`]) {
      const { stderr } = await keys(...command.split(' '), '--rev', `${intact + 2}`, '--dry-run');
      expect(stderr, command).toContain('encrypted, and may be marked for deletion');
    }

    await loadKey(clusterId, 'key1');
    expect(await exportAmid()).toMatchObject({ isComplete: false, earlierRevision: intact });
    expect(await checkRevert()).toMatchObject({ writes: 0, terminating: 1 });
  });

  it('warns if an import or a copy writes a version that is marked for deletion', async () => {
    const intact = await putObject(NAMESPACE, 'Namespace');
    const marked = await putObject(NAMESPACE, 'Namespace', MARK);
    for (const revision of [intact, marked]) {
      const file = join(dir, `${revision}.jsonl`);
      const source = ['--prefix', '/registry/', '--rev', `${revision}`];
      await keys('export', ...source, '-o', file);
      for (const args of [
        ['import', file],
        ['copy', ...source, '--to', '/registry/'],
      ]) {
        await remove(NAMESPACE);
        const { code, stderr } = await keys(...args);
        expect([code, stderr.includes('marked for deletion')], stderr).toEqual([
          0,
          revision === marked,
        ]);
      }
    }
  });

  it('exports an encrypted, deleted Secret only with consent and the configuration', async () => {
    await fillStore(servers.etcd);
    await put(SECRET, encrypted(storedValue(SECRET)));
    await remove(SECRET);
    const [file, config] = [join(dir, 'db.yaml'), join(dir, 'encryption.json')];
    const providers = [
      { aescbc: { keys: [{ name: 'key1', secret: AES_KEY.toString('base64') }] } },
    ];
    const resources = [{ resources: ['secrets'], providers }];
    writeFileSync(
      config,
      JSON.stringify({
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'EncryptionConfiguration',
        resources,
      }),
    );
    const secret = ['manifests', '-n', 'shop', '--kind', 'Secret', '--name', 'db', '-o', file];
    const [locked, unconfirmed] = await Promise.all([
      keys(...secret, '--secrets'),
      keys('manifests', SECRET, '--encryption-config', config),
    ]);
    expect(locked).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--encryption-config'),
    });
    expect(unconfirmed).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--secrets'),
    });
    expect(await keys(...secret, '--encryption-config', config, '--secrets')).toMatchObject({
      code: 0,
    });
    const [document, ...rest] = parseAllDocuments(readFileSync(file, 'utf8'));
    expect(document?.toJS().data).toEqual(
      storedObjects().find(({ key }) => key === SECRET)?.object.data,
    );
    expect([rest.length, statSync(file).mode & 0o777]).toEqual([0, 0o600]);
  });

  it('exports a version that survived a compaction, but not a compacted one', async () => {
    await fillStore(servers.etcd);
    const first = (await put(SETTINGS, storedValue(SETTINGS))).header?.revision ?? 0;
    await put(SETTINGS, storedValue(SETTINGS));
    await put('later', '');
    await servers.etcd.compact({ revision: first + 2, physical: false });
    const survivor = await keys('manifests', SETTINGS, '--rev', `${first + 1}`);
    expect(namesIn(survivor.stdout)).toEqual(['ConfigMap settings']);
    expect(await keys('manifests', SETTINGS, '--rev', `${first}`)).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('compacted'),
    });
  });

  it('explains a selection that has no objects', async () => {
    await fillStore(servers.etcd);
    const [gadget, nowhere, named] = await Promise.all([
      keys('manifests', '--kind', 'gadget'),
      keys('manifests', '-n', 'nowhere'),
      keys('manifests', '--kind', 'Widget,deployments.v1.apps,no'),
    ]);
    expect(gadget.stderr).toContain('no objects of the kind gadget');
    expect(nowhere.stderr).toContain('no matching Kubernetes objects');
    expect(namesIn(named.stdout)).toEqual([
      'Deployment none',
      'Deployment web',
      'Widget w-0',
      'Node node-1',
    ]);
    expect((await keys('manifests')).code).toBe(2);
  });

  it('fails the export of a re-created namespace, and names the earlier revision', async () => {
    const namespace = '/registry/namespaces/shop';
    await put(namespace, storedValue(namespace));
    const revision = (await put(SETTINGS, storedValue(SETTINGS))).header?.revision;
    await remove('/registry/');
    await put(namespace, storedValue(namespace));
    const { code, stdout, stderr } = await keys('manifests', '-n', 'shop');
    expect([code, namesIn(stdout)]).toEqual([1, ['Namespace shop']]);
    expect(stdout).toContain(`#   ${SETTINGS} (last at revision ${revision})`);
    expect(stderr).toContain(`--rev ${revision} for the state before the deletion`);
    for (const scope of [
      `-n shop --rev ${revision}`,
      '-n shop --deleted',
      '--kind cm',
      '--prefix /registry/c',
    ]) {
      const recovered = await keys('manifests', ...scope.split(' '));
      expect([recovered.code, namesIn(recovered.stdout).at(-1)], scope).toEqual([
        0,
        'ConfigMap settings',
      ]);
    }
  });

  it('adds no namespace or definition from a snapshot unless requested', async () => {
    await fillStore(servers.etcd);
    const name = 'widgets.example.com';
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name },
    };
    await put(
      `/registry/apiextensions.k8s.io/customresourcedefinitions/${name}`,
      JSON.stringify(definition),
    );
    const snapshot = join(dir, 'kinds.db');
    etcdctl([servers.member.clientUrl], 'snapshot', 'save', snapshot);
    const command = ['keys', 'manifests', '--snapshot', snapshot, '--kind', 'deploy,widgets'];
    const { stdout, stderr } = await runInProcess(command);
    expect(namesIn(stdout)).toEqual(['Deployment none', 'Deployment web', 'Widget w-0']);
    expect(stderr).toContain('not in the file: widgets.example.com');
    expect(namesIn((await runInProcess([...command, '--definitions'])).stdout)).toEqual(
      expect.arrayContaining(['Namespace shop', 'CustomResourceDefinition widgets.example.com']),
    );
  });

  it('notes a damaged snapshot in the file and the report', async () => {
    await put(SETTINGS, storedValue(SETTINGS));
    const [snapshot, file] = [join(dir, 'damaged.db'), join(dir, 'damaged.yaml')];
    etcdctl([servers.member.clientUrl], 'snapshot', 'save', snapshot);
    const bytes = readFileSync(snapshot);
    writeFileSync(snapshot, bytes.fill(1, bytes.length - 32));
    const flags = ['--snapshot', snapshot, '-n', 'shop', '-o', file, '--json'];
    const { code, stdout } = await runInProcess(['keys', 'manifests', ...flags]);
    const { isComplete, notes } = JSON.parse(stdout);
    expect([code, isComplete, notes[0].id]).toEqual([3, false, 'skippedDamaged']);
    expect(readFileSync(file, 'utf8')).toContain('# The snapshot is damaged');
  });

  it('notes a partly searched history, and fails if deleted objects are wanted', async () => {
    await put(SETTINGS, storedValue(SETTINGS));
    // Reaching the real limit takes 50,000 writes.
    const search = vi
      .spyOn(replay, 'replayDeletions')
      .mockResolvedValue({ compactedAt: 0, since: 2, isComplete: false });
    onTestFinished(() => search.mockRestore());
    expect(await keys('manifests', '-n', 'shop')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('# The history could not be searched completely'),
    });
    expect(await keys('manifests', '-n', 'shop', '--deleted')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('# Skipped any deleted objects'),
    });
  });

  it('fails an export and lists the objects that belong to other API servers', async () => {
    await put('/kubernetes.io/configmaps/shop/settings', storedValue(SETTINGS));
    const route = envelope(
      'route.openshift.io/v1',
      'Route',
      field(1, field(1, 'web'), field(3, 'shop')),
    );
    const others = [
      '/openshift.io/routes/shop/web',
      '/extension/routes/shop/web',
      '/kubernetes.io/a/b/routes/shop/web',
    ];
    for (const key of [...others, '/extension/routes/unrelated/web']) await put(key, route);
    await put('/openshift.io/routes/shop/sealed', encrypted(route));
    await put('/app/shop/unrelated', 'text');
    const { code, stdout, stderr } = await keys('manifests', '-n', 'shop');
    expect([code, namesIn(stdout)], stderr).toEqual([1, ['ConfigMap settings']]);
    for (const key of [...others, '/openshift.io/routes/shop/sealed'])
      expect(stdout).toContain(`#   ${key}`);
    expect(stdout).not.toContain('unrelated');
  });
});

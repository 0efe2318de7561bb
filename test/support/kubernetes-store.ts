/** A real etcd and an app for the tests of a Kubernetes store. */
import { createCipheriv } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, onTestFinished, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { prefixEnd } from '#base/bytes.ts';
import { systemClock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import { until } from '#base/testing/wait.ts';
import type { StreamInput } from '#contract/streams.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { EtcdConnection } from '#remote/connection.ts';
import type { App } from '#services/app/app.ts';
import * as replay from '#services/keys/revisions/deletion-search.ts';
import { storedObjects } from '#services/kubernetes-codec/testing/stored-objects.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { ClusterAccess } from '#services/users/access.ts';
import { removeDir, startMember, type TestMember, tempDir } from './cluster.ts';

export const SECRET = '/registry/secrets/shop/db';
export const SETTINGS = '/registry/configmaps/shop/settings';
export const DEFINITION =
  '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
export const NAMESPACE = '/registry/namespaces/shop';
export const MARK = { deletionTimestamp: '2026-01-01T00:00:00Z' };
export const WIDGET = '/registry/example.com/widgets/shop/w';
/** An object outside any namespace, by which the store is recognised. */
export const NODE = storedObjects().find(({ key }) => key.includes('/minions/')) ?? {
  key: '',
  value: '',
};
export const AES_KEY = Buffer.alloc(32, 7);

export function encrypted(value: Buffer): Buffer {
  const iv = Buffer.alloc(16, 1);
  const cipher = createCipheriv('aes-256-cbc', AES_KEY, iv);
  return Buffer.concat([
    Buffer.from('k8s:enc:aescbc:v1:key1:'),
    iv,
    cipher.update(value),
    cipher.final(),
  ]);
}

export function truncated(value: Buffer): Buffer {
  return value.subarray(0, value.length - 20);
}

/** Acts like a large database. A command that consents to the replay fails too. */
export function refuseReplays(): void {
  const search = vi
    .spyOn(replay, 'replayDeletions')
    .mockRejectedValue(new CodedError('Expensive', 'too large'));
  onTestFinished(() => search.mockRestore());
}

export const namesIn = (yaml: string): string[] =>
  parseAllDocuments(yaml).map((one) => `${one.get('kind')} ${one.getIn(['metadata', 'name'])}`);

/** Starts both for the current suite, and empties etcd before each test. */
export function useStore() {
  const dir = tempDir();
  let member: TestMember;
  let etcd: EtcdConnection;
  const anonymous = () => new ClusterAccess({ etcd, clock: systemClock, name: () => null });
  let app: App;
  let client: TestClient;
  /** Filled before the first test. */
  const servers = {} as { member: TestMember; etcd: EtcdConnection; client: TestClient };

  const put = (key: string, value: Buffer | string) =>
    etcd.put({ key: Buffer.from(key), value: Buffer.from(value) });
  const remove = (prefix: string) =>
    etcd.deleteRange({ key: Buffer.from(prefix), rangeEnd: prefixEnd(Buffer.from(prefix)) });
  const keys = (...args: string[]) =>
    runInProcess([
      'keys',
      ...args,
      '--endpoints',
      member.clientUrl,
      '--data-dir',
      join(dir, 'cli'),
    ]);
  const putObject = async (key: string, kind: string, fields = {}) => {
    const metadata = { name: key.split('/').at(-1), ...fields };
    return (
      (await put(key, JSON.stringify({ apiVersion: 'example.com/v1', kind, metadata }))).header
        ?.revision ?? 0
    );
  };
  const connect = async () => {
    const { id } = await client.call('clusters.addRemote', {
      name: 'own',
      endpoints: [member.clientUrl],
    });
    onTestFinished(
      async () => void (await client.call('clusters.remove', { clusterId: id, deleteData: false })),
    );
    return id;
  };
  const loadKey = (clusterId: string, name: string) => {
    const aescbc = { keys: [{ name, secret: AES_KEY.toString('base64') }] };
    const resources = [{ resources: ['*.*'], providers: [{ aescbc }] }];
    const configuration = JSON.stringify({ kind: 'EncryptionConfiguration', resources });
    return client.call('values.loadDecryptionKeys', { clusterId, configuration });
  };
  const reportOf = async (input: StreamInput<'kubernetesStore.manifests'>) => {
    const { items, ends } = client.open('kubernetesStore.manifests', input);
    await until('the export ends', () => ends.length > 0 || undefined);
    const last = items.at(-1);
    return last?.kind === 'done' ? last.report : ends[0];
  };
  const inventoryOf = async (clusterId: string) => {
    const { items, ends } = client.open('kubernetesStore.inventory', {
      clusterId,
      store: '/registry/',
    });
    await until('the scan ends', () => ends.length > 0 || undefined);
    const last = items.at(-1);
    if (last?.kind !== 'done') throw new Error(ends[0]?.message);
    return last.inventory;
  };

  beforeAll(async () => {
    member = await startMember('etcd', ['--bcrypt-cost', '4']);
    etcd = new EtcdConnection([member.clientUrl]);
    app = await openApp(join(dir, 'app'));
    client = new TestClient(app);
    Object.assign(servers, { member, etcd, client });
  });
  beforeEach(async () => {
    await remove('/');
    const { header } = await put('start', '');
    await etcd.compact({ revision: header?.revision ?? 0, physical: false });
  });
  afterAll(async () => {
    await app?.close();
    etcd?.dispose();
    await member?.dispose();
    removeDir(dir);
  });

  return {
    servers,
    dir,
    anonymous,
    put,
    remove,
    keys,
    putObject,
    connect,
    loadKey,
    reportOf,
    inventoryOf,
  };
}

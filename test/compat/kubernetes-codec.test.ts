/** Compares the codec with a real API server, for every kind that the server can store. */
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { prefixEnd } from '#base/bytes.ts';
import { until } from '#base/testing/wait.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { OPENSSL } from '#remote/testing/certificates.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { type DecodedObject, loadCodec } from '#services/kubernetes-codec/codec.ts';
import { DecryptionKeys } from '#services/kubernetes-codec/decryption-keys.ts';
import { describeEncryption } from '#services/kubernetes-codec/encryption.ts';
import { type JsonObject, parseJson } from '#services/kubernetes-codec/json.ts';
import { withoutManagedFields } from '#services/kubernetes-codec/objects.ts';
import { toYaml } from '#services/kubernetes-codec/yaml.ts';
import { startMember, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has, programPath } from '../support/programs/find.ts';
import { ROOT, removeDir, tempDir } from '../support/tools.ts';

const EVERY_KIND = join(ROOT, 'src-main/services/kubernetes-codec/testing/every-kind.yaml');
const PROVIDERS = { secrets: 'aescbc', configmaps: 'aesgcm', serviceaccounts: 'secretbox' };

interface Resource {
  apiVersion: string;
  kind: string;
  name: string;
  namespaced: boolean;
  verbs: string[];
}

type Served = JsonObject & { metadata: { uid: string; resourceVersion: string } };

function newEncryptionConfiguration(): string {
  const resources = Object.entries(PROVIDERS).map(([resource, provider]) => ({
    resources: [resource],
    providers: [
      { [provider]: { keys: [{ name: 'k1', secret: randomBytes(32).toString('base64') }] } },
    ],
  }));
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  return JSON.stringify({ ...type, resources });
}

/** Returns the kinds that need keys or certificates. */
function certificateKinds(dir: string): JsonObject[] {
  const request = (...args: string[]) => {
    const key = ['-newkey', 'ed25519', '-nodes', '-keyout', join(dir, 'key.pem')];
    return execFileSync(OPENSSL, ['req', '-new', ...key, '-subj', '/CN=a', ...args], {
      stdio: 'pipe',
    });
  };
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const signerName = 'example.com/signer';
  const specs = {
    'v1 CertificateSigningRequest': {
      signerName,
      request: request().toString('base64'),
      usages: ['client auth'],
    },
    'v1beta1 ClusterTrustBundle': { trustBundle: request('-x509').toString() },
    'v1alpha1 PodCertificateRequest': {
      signerName,
      podName: 'web',
      podUID: 'uid',
      nodeName: 'control-1',
      nodeUID: 'uid',
      serviceAccountName: 'app',
      serviceAccountUID: 'uid',
      pkixPublicKey: publicKey.export({ type: 'spki', format: 'der' }).toString('base64'),
      proofOfPossession: sign(null, Buffer.from('uid'), privateKey).toString('base64'),
    },
  };
  return Object.entries(specs).map(([type, spec]) => {
    const [version, kind = ''] = type.split(' ');
    return { apiVersion: `certificates.k8s.io/${version}`, kind, metadata: { name: 'one' }, spec };
  });
}

describe.skipIf(!hasKubernetes || !has('etcd', 'etcdctl'))(
  'the codec and a real API server',
  inFull,
  () => {
    const configuration = newEncryptionConfiguration();
    let dir: string;
    let member: TestMember;
    let etcd: EtcdConnection;
    let kubernetes: TestKubernetes;
    let resources: Resource[];

    const get = async <T>(path: string) => parseJson(await kubernetes.ask('GET', path)) as T;
    const baseOf = (apiVersion: string) => `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}`;

    /** Lists the resources that are stored, in every version. Only those can be watched. */
    async function discover(): Promise<Resource[]> {
      const { groups } = await get<{ groups: { versions: { groupVersion: string }[] }[] }>('/apis');
      const versions = groups.flatMap((group) => group.versions.map((one) => one.groupVersion));
      const lists = ['v1', ...versions].map(async (apiVersion) => {
        const list = await get<{ resources: Resource[] }>(baseOf(apiVersion));
        return list.resources.map((resource) => ({ ...resource, apiVersion }));
      });
      return (await Promise.all(lists)).flat().filter(({ verbs }) => verbs.includes('watch'));
    }

    /** Skips a kind that this version of Kubernetes does not serve. */
    async function create(object: JsonObject): Promise<void> {
      const found = resources.find(
        (r) => r.apiVersion === object.apiVersion && r.kind === object.kind,
      );
      if (found === undefined) return;
      const scope = found.namespaced ? '/namespaces/shop' : '';
      await kubernetes.ask('POST', `${baseOf(found.apiVersion)}${scope}/${found.name}`, object);
    }

    async function stored(prefix = '/registry/'): Promise<KeyValue[]> {
      const key = Buffer.from(prefix);
      return (await etcd.range({ key, rangeEnd: prefixEnd(key) })).kvs;
    }

    async function decodeAll(): Promise<DecodedObject[]> {
      const codec = await loadCodec();
      const keys = DecryptionKeys.parse(configuration);
      return (await stored()).map(({ key, value, modRevision }) => {
        const decoded = codec.decode(keys.decrypt(key, value), modRevision);
        expect(decoded?.problems, key.toString()).toEqual([]);
        return decoded as DecodedObject;
      });
    }

    beforeAll(async () => {
      dir = tempDir();
      writeFileSync(join(dir, 'encryption.json'), configuration);
      member = await startMember('etcd');
      etcd = new EtcdConnection([member.clientUrl]);
      kubernetes = await TestKubernetes.start([member.clientUrl], {
        'runtime-config': 'api/all=true',
        // The alpha features include storing custom resources as CBOR.
        'feature-gates': 'AllAlpha=true,AllBeta=true',
        'encryption-provider-config': join(dir, 'encryption.json'),
      });
      resources = await discover();
      const objects: JsonObject[] = parse(readFileSync(EVERY_KIND, 'utf8'));
      for (const object of [...objects, ...certificateKinds(dir)]) await create(object);
      resources = await until('the custom resource is served', async () => {
        const found = await discover().catch(() => []);
        return found.some(({ kind }) => kind === 'Widget') ? found : undefined;
      });
      const spec = { id: 2 ** 62, ratio: 1234567.5, none: null, text: '键', list: [-1, {}] };
      await create({ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'a' }, spec });
    });

    afterAll(async () => {
      etcd?.dispose();
      await kubernetes?.dispose();
      await member?.dispose();
      removeDir(dir);
    });

    test('decodes every kind to the JSON that the server returns', async () => {
      const decoded = new Map((await decodeAll()).map((one) => [one.uid, one]));
      const compared = new Set<string>();
      for (const { apiVersion, kind, name } of resources) {
        const { items } = await get<{ items: Served[] }>(`${baseOf(apiVersion)}/${name}`);
        for (const item of items) {
          const mine = decoded.get(item.metadata.uid)?.object as Served | undefined;
          // The server keeps updating a few of its own objects.
          const isSame = mine?.metadata.resourceVersion === item.metadata.resourceVersion;
          if (!isSame || mine?.apiVersion !== apiVersion) continue;
          expect.soft(mine, `${apiVersion} ${kind}`).toEqual({ apiVersion, kind, ...item });
          compared.add(kind);
        }
      }
      expect([...compared].sort()).toEqual([...new Set(resources.map(({ kind }) => kind))].sort());
      expect(compared.size).toBeGreaterThan(60);
      const widget = [...decoded.values()].find(({ kind }) => kind === 'Widget');
      expect(widget).toMatchObject({
        encoding: 'cbor',
        object: { spec: { id: expect.any(BigInt) } },
      });
    });

    test.skipIf(!has('kubectl'))('prints the same YAML as kubectl', async () => {
      const decoded = await decodeAll();
      const inShop = resources.filter(({ apiVersion, kind }) =>
        decoded.some(
          (one) => one.namespace === 'shop' && one.apiVersion === apiVersion && one.kind === kind,
        ),
      );
      const names = inShop.map(({ name, apiVersion }) =>
        apiVersion === 'v1' ? name : [name, ...apiVersion.split('/').reverse()].join('.'),
      );
      const args = ['--kubeconfig', kubernetes.kubeconfig, '--cache-dir', join(dir, 'cache')];
      const printed = execFileSync(
        programPath('kubectl'),
        [...args, 'get', names.join(), '-n', 'shop', '-o', 'yaml'],
        {
          encoding: 'utf8',
          stdio: 'pipe',
        },
      );
      const items = parse(printed).items.map(({ metadata }: Served) =>
        withoutManagedFields(decoded.find(({ uid }) => uid === metadata.uid)?.object ?? {}),
      );
      expect(items.length).toBeGreaterThan(25);
      const list = { apiVersion: 'v1', kind: 'List', metadata: { resourceVersion: '' }, items };
      expect(toYaml(list)).toBe(printed);
    });

    test.each(Object.entries(PROVIDERS))(
      'detects %s encrypted with %s, and rejects a wrong key',
      async (resource, provider) => {
        const [{ key, value }] = (await stored(`/registry/${resource}/shop/`)) as [KeyValue];
        expect(describeEncryption(value)).toEqual({ provider, version: 'v1', keyName: 'k1' });
        const wrong = DecryptionKeys.parse(newEncryptionConfiguration());
        expect(() => wrong.decrypt(key, value)).toThrow(
          `the ${provider} key "k1" does not decrypt`,
        );
      },
    );
  },
);

/** Decoded values and Kubernetes manifests. */
import { createCipheriv } from 'node:crypto';
import { each, type Script } from '../script.ts';
import { DEV, post } from './common.ts';

const AES_KEY = Buffer.alloc(32, 1);
const SECRET = '/registry/secrets/shop/db';

function object(kind: string, name: string, data?: object): string {
  const namespace = kind === 'Namespace' ? undefined : 'shop';
  const metadata = { name, namespace, uid: name, managedFields: [{ manager: 'kubectl' }] };
  return JSON.stringify({ apiVersion: 'v1', kind, metadata, data });
}

function encrypted(text: string): string {
  const iv = Buffer.alloc(16, 2);
  const cipher = createCipheriv('aes-256-cbc', AES_KEY, iv);
  const parts = [Buffer.from('k8s:enc:aescbc:v1:one:'), iv, cipher.update(text), cipher.final()];
  return Buffer.concat(parts).toString('base64');
}

const provider = { aescbc: { keys: [{ name: 'one', secret: AES_KEY.toString('base64') }] } };
const KEYS = '--encryption-config encryption.json';

const files = {
  'shop.proto': 'syntax = "proto3"; package shop; message Order { string item = 1; }',
  'encryption.json': JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers: [provider] }],
  }),
};

export const KUBERNETES: Record<string, Script> = {
  'kubernetes-changes': {
    files,
    steps: `${DEV}
      ${each(['default', 'kube-system', 'shop'], (name) => `put /registry/namespaces/${name} ${object('Namespace', name)}`)}
      ${each(['web', 'gone'], (name) => `put /registry/configmaps/shop/${name} ${object('ConfigMap', name, { mode: 'on' })}`)}
      raftdeck keys delete /registry/configmaps/shop/gone
      raftdeck keys manifests --namespace shop --deleted --definitions --keep-assigned
      ${post('kv/put', { key: btoa(SECRET), value: encrypted(object('Secret', 'db', { pin: btoa('tea') })) })}
      raftdeck keys put /order \\n\\x03tea --escapes
      raftdeck keys watch ${SECRET} --rev 1 --decode json --reveal --show-managed-fields ${KEYS} --json &
      stop
      raftdeck keys watch /order --rev 1 --proto shop.proto --proto-type shop.Order --json &
      stop`,
  },
  kubernetes: {
    files,
    steps: `${DEV}
      ${each(['default', 'kube-system', 'shop'], (name) => `put /registry/namespaces/${name} ${object('Namespace', name)}`)}
      ${each(['web', 'kube-root-ca.crt'], (name) => `put /registry/configmaps/shop/${name} ${object('ConfigMap', name, { mode: 'on' })}`)}
      ${post('kv/put', { key: btoa(SECRET), value: encrypted(object('Secret', 'db', { pin: btoa('tea') })) })}
      raftdeck keys put /order \\n\\x03tea --escapes
      raftdeck keys get ${SECRET} --decode yaml ${KEYS}
      ${each(
        ['get', 'history', 'search --values e', 'export'],
        (command) => `
          raftdeck keys ${command} ${SECRET} --decode json --reveal --show-managed-fields ${KEYS} --json
          raftdeck keys ${command} /order --proto shop.proto --proto-type shop.Order --json`,
      )}
      raftdeck keys manifests --namespace shop --secrets ${KEYS} --output shop.yaml --json --cluster dev
      raftdeck keys manifests --namespace shop ${KEYS}
      raftdeck keys manifests -n shop --kind ConfigMap --name web --store /registry --rev 6
      raftdeck clusters snapshot dev dev.db
      raftdeck keys manifests --prefix /registry/configmaps/ --no-secrets --generated --snapshot dev.db`,
  },
};

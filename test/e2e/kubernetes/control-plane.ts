/** Runs a real API server and controller manager, with encrypted Secrets, on a large etcd with mutual TLS. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { TestKubernetes } from '#remote/testing/kubernetes.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { programPath } from '../../support/programs/find.ts';

/** Together, these exceed the size up to which the history is replayed. */
const BALLAST = { objects: 210, bytes: 1_000_000 };

export interface ControlPlane {
  etcd: SecureEtcd;
  kubernetes: TestKubernetes;
  encryptionConfig: string;
  /** Runs in the folder `kubernetes.dir`. */
  kubectl(...args: string[]): Promise<string>;
}

/** `defer` receives the function that stops each server. */
export async function startControlPlane(
  defer: (stop: () => Promise<unknown>) => void,
): Promise<ControlPlane> {
  const etcd = await SecureEtcd.start();
  defer(() => etcd.dispose());
  await etcd.restart({ demandsCertificate: true });
  const encryptionConfig = join(etcd.dir, 'encryption.yaml');
  const keys = [{ name: 'key-2026', secret: randomBytes(32).toString('base64') }];
  const resources = [
    { resources: ['secrets'], providers: [{ aescbc: { keys } }, { identity: {} }] },
  ];
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  await writeFile(encryptionConfig, JSON.stringify({ ...type, resources }));
  const kubernetes = await TestKubernetes.start([etcd.url], {
    'etcd-cafile': etcd.authority.ca,
    'etcd-certfile': etcd.client.cert,
    'etcd-keyfile': etcd.client.key,
    'encryption-provider-config': encryptionConfig,
  });
  defer(() => kubernetes.dispose());
  const kubeconfig = `--kubeconfig=${kubernetes.kubeconfig}`;
  kubernetes.startControllers();
  const data = { text: 'x'.repeat(BALLAST.bytes) };
  for (let i = 0; i < BALLAST.objects; i++) {
    await kubernetes.ask('POST', '/api/v1/namespaces/default/configmaps', {
      metadata: { name: `ballast-${i}` },
      data,
    });
  }
  const kubectl = async (...args: string[]): Promise<string> => {
    const flags = [kubeconfig, '--cache-dir=cache', ...args];
    return (await promisify(execFile)(programPath('kubectl'), flags, { cwd: kubernetes.dir }))
      .stdout;
  };
  return { etcd, kubernetes, encryptionConfig, kubectl };
}

/** Finds client credentials for an etcd pod, in its Secrets or on its node. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import type { KubeCredentials } from '../../contract/clusters/kubernetes.ts';
import type { SecretFile } from '../../contract/clusters/secret-file.ts';
import { pemBlocks } from '../pem.ts';
import { etcdContainer, type Pod, setting } from './etcd-pods.ts';

/** The extended key usage clientAuth. */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
/** kubeadm's file names for the CA and for a client certificate in the same folder. */
const KUBEADM_CA = 'ca.crt';
const KUBEADM_CLIENT = 'healthcheck-client';
const ROOT_PASSWORD = 'ETCD_ROOT_PASSWORD';
const MINIKUBE = '/var/lib/minikube/';
/** Certificates with these names are preferred if several are valid. */
const FOR_CLIENTS = /admin|root|client/;

/** The contents of Secrets, by Secret name and key. */
export type Secrets = ReadonlyMap<string, ReadonlyMap<string, Buffer>>;

interface Found {
  file: SecretFile;
  certificate: X509Certificate;
}

export function secretNames(pod: Pod): string[] {
  const names = pod.spec.volumes.flatMap(secretsOf);
  return [...new Set([...names, loginOf(pod)?.password.name].filter((name) => name !== undefined))];
}

function secretsOf({ secret, projected }: Pod['spec']['volumes'][number]): string[] {
  const names = (projected?.sources ?? []).map((source) => source.secret?.name);
  return [secret?.secretName, ...names].filter((name) => name !== undefined);
}

/** Finds the root password of Bitnami's chart, which passes it in a variable or, in newer versions, in a file. */
export function loginOf(pod: Pod): KubeCredentials['login'] {
  const env = etcdContainer(pod)?.env ?? [];
  const variable = (name: string) => env.find((one) => one.name === name);
  const password = variable(ROOT_PASSWORD)?.valueFrom?.secretKeyRef;
  if (password !== undefined) return { user: 'root', password };
  const path = variable(`${ROOT_PASSWORD}_FILE`)?.value ?? '';
  const [name] = volumesAt(pod, path).flatMap(({ volume }) => secretsOf(volume));
  return name === undefined
    ? null
    : { user: 'root', password: { name, key: posix.basename(path) } };
}

/** Returns the volumes that are mounted at or above a path. */
function volumesAt(pod: Pod, path: string) {
  const mounts = etcdContainer(pod)?.volumeMounts ?? [];
  return mounts
    .filter(({ mountPath }) => path.startsWith(posix.join(mountPath, '/')))
    .flatMap(({ name, mountPath }) =>
      pod.spec.volumes
        .filter((volume) => volume.name === name)
        .map((volume) => ({ volume, rest: posix.relative(mountPath, path) })),
    );
}

/** Returns the node's paths of the CA, a client certificate and its key, or null if they are not on the node. */
export function nodeFiles(pod: Pod): string[] | null {
  const container = etcdContainer(pod);
  const flags = ['trusted-ca-file', 'cert-file', 'key-file'].map(
    (flag) => container && setting(pod, container, flag),
  );
  const files = flags.map((path) => path && pathOnNode(pod, path));
  const [ca] = files;
  if (!ca || !files.every((path) => path !== null)) return null;
  if (posix.basename(ca) !== KUBEADM_CA) return files as string[];
  const client = posix.join(posix.dirname(ca), KUBEADM_CLIENT);
  return [ca, `${client}.crt`, `${client}.key`];
}

function pathOnNode(pod: Pod, path: string): string | null {
  const [found] = volumesAt(pod, path);
  return found?.volume.hostPath ? posix.join(found.volume.hostPath.path, found.rest) : null;
}

/** Returns a command that prints files of a node. The nodes of kind and minikube are local containers or VMs. */
export function commandToShow(pod: Pod, context: string, files: readonly string[]): string[] {
  const { nodeName } = pod.spec;
  if (context.startsWith('kind-')) return ['docker', 'exec', nodeName, 'cat', ...files];
  const show = ['sudo', 'cat', ...files];
  if (files[0]?.startsWith(MINIKUBE)) return ['minikube', 'ssh', '-p', context, '--', ...show];
  return ['ssh', pod.status.podIP ?? nodeName, ...show];
}

/** Finds the CA and, if the member requires one, a client certificate with its key. */
export function certificatesIn(
  pod: Pod,
  secrets: Secrets,
): Pick<KubeCredentials, 'ca' | 'cert' | 'key'> {
  const files = [...secrets].flatMap(([name, texts]) =>
    [...texts].map(([key, text]) => ({ file: { name, key }, text })),
  );
  const all = files.flatMap(({ file, text }) => {
    const certificate = certificateOf(text);
    return certificate === null ? [] : [{ file, certificate }];
  });
  const container = etcdContainer(pod);
  const flag = (name: string) => (container && setting(pod, container, name)) ?? '';
  const named = (path: string) => all.find(({ file }) => file.key === posix.basename(path));
  const authorities = all.filter(({ certificate }) => certificate.ca);
  const issuerOf = (found: Found | undefined) =>
    authorities.find(({ certificate }) => found?.certificate.checkIssued(certificate));
  /** The CA for clients may differ from the CA of the server's certificate. */
  const authority = named(flag('trusted-ca-file')) ?? authorities[0];
  const ca = (issuerOf(named(flag('cert-file'))) ?? authority)?.file ?? null;
  if (authority === undefined || /^(false)?$/.test(flag('client-cert-auth'))) {
    return { ca, cert: null, key: null };
  }
  const clients = all
    .filter(({ certificate }) => !certificate.ca && certificate.checkIssued(authority.certificate))
    // A certificate without extended key usages is valid for all purposes.
    .filter(({ certificate }) => certificate.keyUsage?.includes(CLIENT_AUTH) ?? true)
    .sort((a, b) => Number(isForClients(b)) - Number(isForClients(a)));
  for (const { file: cert, certificate } of clients) {
    const key = files.find(({ text }) => belongs(text, certificate));
    if (key !== undefined) return { ca, cert, key: key.file };
  }
  return { ca, cert: null, key: null };
}

const isForClients = ({ file }: Found) => FOR_CLIENTS.test(`${file.name}/${file.key}`);

/** Returns the first certificate of a chain, which is the leaf. */
function certificateOf(text: Buffer): X509Certificate | null {
  const first = pemBlocks(text).find(({ label }) => label === 'CERTIFICATE');
  try {
    return first === undefined ? null : new X509Certificate(first.text);
  } catch {
    // etcd cannot use a malformed certificate either.
    return null;
  }
}

function belongs(text: Buffer, certificate: X509Certificate): boolean {
  if (!text.includes('PRIVATE KEY-----')) return false;
  try {
    return certificate.checkPrivateKey(createPrivateKey(text));
  } catch {
    // The key is encrypted or malformed.
    return false;
  }
}

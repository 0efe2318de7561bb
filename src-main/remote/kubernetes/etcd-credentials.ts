/** Finds client credentials for an etcd pod, in its Secrets or on its node. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { orElse } from '#base/or-else.ts';
import type { KubeCredentials } from '#contract/clusters/kubernetes.ts';
import type { SecretFile } from '#contract/clusters/secret-file.ts';
import { pemBlocks } from '../tls/pem.ts';
import { etcdContainer, type Pod, setting } from './etcd-pods.ts';
import { pathOnNode, secretFilesAt, secretsOf } from './pod-files.ts';

/** The extended key usage clientAuth. */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
/** kubeadm's file names for the CA and for a client certificate in the same folder. */
const KUBEADM_CA = 'ca.crt';
const KUBEADM_CLIENT = 'healthcheck-client';
const RKE2_FILES = ['/server-ca.crt', '/server-client.crt', '/server-client.key'];
const ROOT_PASSWORD = 'ETCD_ROOT_PASSWORD';
const MINIKUBE = '/var/lib/minikube/';
/** Certificates with these names are preferred if several are valid. */
const FOR_CLIENTS = /admin|root|client/;

/** The contents of Secrets, by Secret name and key. */
export type Secrets = ReadonlyMap<string, ReadonlyMap<string, Buffer>>;

interface Found {
  file: SecretFile;
  /** The first certificate of the file, which is the leaf of a chain. */
  certificate: X509Certificate;
  chain: X509Certificate[];
}

export function secretNames(pod: Pod): string[] {
  const names = pod.spec.volumes.flatMap(secretsOf).map(({ name }) => name);
  return [...new Set([...names, loginOf(pod)?.password.name].filter((name) => name !== undefined))];
}

/** Finds the root password of Bitnami's chart, which passes it in a variable or, in newer versions, in a file. */
export function loginOf(pod: Pod): KubeCredentials['login'] {
  const env = etcdContainer(pod)?.env ?? [];
  const variable = (name: string) => env.find((one) => one.name === name);
  const password = variable(ROOT_PASSWORD)?.valueFrom?.secretKeyRef;
  if (password !== undefined) return { user: 'root', password };
  const path = variable(`${ROOT_PASSWORD}_FILE`)?.value ?? '';
  const [file] = secretFilesAt(pod, path);
  return file === undefined ? null : { user: 'root', password: file };
}

/** Returns the node's paths of the CA, a client certificate and its key, or null if they are not on the node. */
export function nodeFiles(pod: Pod): string[] | null {
  const container = etcdContainer(pod);
  const flags = ['trusted-ca-file', 'cert-file', 'key-file'].map(
    (flag) => container && setting(pod, container, flag),
  );
  const files = flags.map((path) => path && pathOnNode(pod, path));
  const [ca] = files;
  if (!ca || !files.every((path) => path !== null)) return rke2Files(pod);
  if (posix.basename(ca) !== KUBEADM_CA) return files as string[];
  const client = posix.join(posix.dirname(ca), KUBEADM_CLIENT);
  return [ca, `${client}.crt`, `${client}.key`];
}

/** RKE2 passes the paths in a configuration file, but mounts each file separately. */
function rke2Files(pod: Pod): string[] | null {
  const paths = pod.spec.volumes.flatMap(({ hostPath }) => hostPath?.path ?? []);
  const files = RKE2_FILES.flatMap((name) => paths.find((path) => path.endsWith(name)) ?? []);
  return files.length === RKE2_FILES.length ? files : null;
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
  const all = files.flatMap(({ file, text }): Found[] => {
    const chain = certificatesOf(text);
    return chain[0] === undefined ? [] : [{ file, certificate: chain[0], chain }];
  });
  const container = etcdContainer(pod);
  const flag = (name: string) => (container && setting(pod, container, name)) ?? '';
  const at = (path: string) =>
    secretFilesAt(pod, path)
      .map(({ name, key }) => all.find(({ file }) => file.name === name && file.key === key))
      .find((found) => found !== undefined);
  const authorities = all.filter(({ certificate }) => certificate.ca);
  const server = at(flag('cert-file'));
  const serverAuthority = server && authorities.find((one) => hasSigned(one, server));
  /** The CA for clients may differ from the CA of the server's certificate. */
  const authority = at(flag('trusted-ca-file')) ?? serverAuthority ?? authorities[0];
  const isCommon = server === undefined || (authority && hasSigned(authority, server));
  // If no Secret has the server's CA, its certificate is trusted directly.
  const ca = (isCommon ? authority : (serverAuthority ?? server))?.file ?? null;
  // etcd requires a client certificate if either flag is set. A configuration file may set them too.
  const isRequired =
    flag('trusted-ca-file') !== '' ||
    flag('config-file') !== '' ||
    /^(1|t|true)$/i.test(flag('client-cert-auth'));
  if (authority === undefined || !isRequired) return { ca, cert: null, key: null };
  const clients = all
    .filter((found) => !found.certificate.ca && hasSigned(authority, found))
    // A certificate without extended key usages is valid for all purposes.
    .filter(({ certificate }) => certificate.keyUsage?.includes(CLIENT_AUTH) ?? true)
    .sort((a, b) => Number(isForClients(b)) - Number(isForClients(a)));
  for (const { file: cert, certificate } of clients) {
    const key = files.find(({ text }) => belongs(text, certificate));
    if (key !== undefined) return { ca, cert, key: key.file };
  }
  return { ca, cert: null, key: null };
}

/** Checks the signature too, because two CAs may have the same name. */
function hasSigned(authority: Found, { chain }: Found): boolean {
  return authority.chain.some((issuer) =>
    chain.some((one) => one.checkIssued(issuer) && one.verify(issuer.publicKey)),
  );
}

const isForClients = ({ file }: Found) => FOR_CLIENTS.test(`${file.name}/${file.key}`);

function certificatesOf(text: Buffer): X509Certificate[] {
  const blocks = pemBlocks(text).filter(({ label }) => label === 'CERTIFICATE');
  // etcd cannot use a malformed certificate either.
  return orElse(() => blocks.map((block) => new X509Certificate(block.text)), []);
}

function belongs(text: Buffer, certificate: X509Certificate): boolean {
  if (!text.includes('PRIVATE KEY-----')) return false;
  // The key may be encrypted or malformed.
  return orElse(() => certificate.checkPrivateKey(createPrivateKey(text)), false);
}

/** The layout of a Kubernetes store: PREFIX/[GROUP/]RESOURCE/[NAMESPACE/]NAME. Only custom resources have a group. */

/** Kinds whose folder is the lower-case plural of their name. */
const REGULAR_KINDS =
  `CertificateSigningRequest ClusterRole ClusterRoleBinding ClusterTrustBundle ConfigMap
  ControllerRevision CronJob CSIDriver CSINode CSIStorageCapacity DaemonSet Deployment DeviceClass DeviceTaintRule
  EndpointSlice Event FlowSchema HorizontalPodAutoscaler IngressClass IPAddress Job Lease LeaseCandidate LimitRange
  MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration Namespace NetworkPolicy
  PersistentVolume PersistentVolumeClaim Pod PodCertificateRequest PodDisruptionBudget PodTemplate PriorityClass
  PriorityLevelConfiguration ReplicaSet ResourceClaim ResourceClaimTemplate ResourceQuota ResourceSlice Role
  RoleBinding RuntimeClass Secret ServiceAccount ServiceCIDR StatefulSet StorageClass StorageVersion
  StorageVersionMigration ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration
  VolumeAttachment VolumeAttributesClass`.split(/\s+/);

export const NAMESPACES = 'namespaces';
export const SERVICES = 'services/specs';
export const DEFINITIONS = 'apiextensions.k8s.io/customresourcedefinitions';

/** The kind of each built-in folder. Some folders keep the names that their resources had before Kubernetes 1.0. */
export const BUILT_IN_KINDS: ReadonlyMap<string, string> = new Map([
  ...REGULAR_KINDS.map((kind): [string, string] => [pluralOf(kind), kind]),
  ['minions', 'Node'],
  ['controllers', 'ReplicationController'],
  ['ingress', 'Ingress'],
  ['podsecuritypolicy', 'PodSecurityPolicy'],
  [SERVICES, 'Service'],
  ['services/endpoints', 'Endpoints'],
  [DEFINITIONS, 'CustomResourceDefinition'],
  ['apiregistration.k8s.io/apiservices', 'APIService'],
]);

/** Folders with records that the API server keeps for itself, and that no API serves. */
export const INTERNAL_RESOURCES: ReadonlySet<string> = new Set([
  'masterleases',
  'peerserverleases',
  'ranges',
]);

export interface ObjectPath {
  /** The folder below the prefix, such as `pods`, `services/specs` or `example.com/widgets`. */
  resource: string;
  /** Empty for a cluster-scoped object. */
  namespace: string;
  name: string;
}

/** Parses the part of a key after the store's prefix. Returns null if no object can have that key. */
export function parsePath(path: string): ObjectPath | null {
  const segments = path.split('/');
  const [first = ''] = segments;
  // The name of an API group of custom resources must contain a dot.
  const depth = first === 'services' || first.includes('.') ? 2 : 1;
  const names = segments.slice(depth);
  if (names.length < 1 || names.length > 2 || segments.includes('')) return null;
  const [namespace = '', name = ''] = names.length === 1 ? ['', ...names] : names;
  return { resource: segments.slice(0, depth).join('/'), namespace, name };
}

export function keyOf(store: string, { resource, namespace, name }: ObjectPath): Buffer {
  return Buffer.from(`${store}${resource}/${namespace === '' ? '' : `${namespace}/`}${name}`);
}

export function pathIn(store: string, key: Buffer): ObjectPath | null {
  const name = key.toString();
  return name.startsWith(store) ? parsePath(name.slice(store.length)) : null;
}

/** Adds the prefix of OpenShift's own API server, which is next to that of its kube-apiserver. */
export function withCompanion(store: string): string[] {
  return [...new Set([store, store.replace(/\/kubernetes\.io\/$/, '/openshift.io/')])];
}

export function namespaceKey(store: string, name: string): Buffer {
  const main = store.replace(/\/openshift\.io\/$/, '/kubernetes.io/');
  return keyOf(main, { resource: NAMESPACES, namespace: '', name });
}

export function definitionKey(store: string, resource: string): Buffer {
  return keyOf(store, { resource: DEFINITIONS, namespace: '', name: qualifiedName(resource) });
}

export function isCustom(resource: string): boolean {
  return !BUILT_IN_KINDS.has(resource) && /^[^/]*\./.test(resource);
}

/** Returns `widgets.example.com` for `example.com/widgets`, which is also the name of its definition. */
export function qualifiedName(resource: string): string {
  return resource.split('/').reverse().join('.');
}

/** The reverse of `qualifiedName`. */
export function folderOfDefinition(name: string): string {
  return name.replace(/^([^./]+)\.([^/]+)$/, '$2/$1');
}

export function pluralOf(kind: string): string {
  return kind
    .toLowerCase()
    .replace(/([^aeiou])y$/, '$1ie')
    .replace(/(s|x|ch|sh)$/, '$1e')
    .concat('s');
}

/** Returns the prefixes below which a key would be an object of a built-in or custom resource, shortest first. */
export function possiblePrefixes(key: string): { prefix: string; path: ObjectPath }[] {
  return [...key.matchAll(/\//g)].slice(-5).flatMap(({ index }) => {
    const path = parsePath(key.slice(index + 1));
    if (path === null) return [];
    const { resource } = path;
    // OpenShift's own prefix looks like the group of a custom resource.
    const isKnown =
      BUILT_IN_KINDS.has(resource) || (isCustom(resource) && !resource.startsWith('openshift.io/'));
    return isKnown ? [{ prefix: key.slice(0, index + 1), path }] : [];
  });
}

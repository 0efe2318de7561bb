/** Reads every object of a cluster through kubectl, in a form that a recovery must reproduce. */

export type Kubectl = (...args: string[]) => Promise<string>;

export interface Listed {
  kind: string;
  apiVersion: string;
  status?: unknown;
  metadata: {
    name: string;
    namespace?: string;
    generateName?: string;
    uid: string;
    ownerReferences?: { apiVersion: string }[];
  };
}

/** Events record the recovery itself. Component statuses are not stored: the API server probes fixed ports for them. */
const UNLISTED = /^(events|componentstatuses)\b/;
/** The API server sets these for each new object. */
const SERVER_SET =
  /^(uid|resourceVersion|generation|creationTimestamp)$|(controller-uid|last-applied-configuration|last-change-trigger-time|template\.generation)$/;

export async function listEverything(kubectl: Kubectl): Promise<Listed[]> {
  const names = (await kubectl('api-resources', '--verbs=list', '-o', 'name')).trim().split('\n');
  const resources = names.filter((name) => !UNLISTED.test(name)).join();
  return JSON.parse(await kubectl('get', resources, '--all-namespaces', '-o', 'json')).items;
}

/** Groups the objects by kind and name. Those that the recovery does not re-create keep even their UID and version. */
export function contentOf(
  objects: readonly Listed[],
  recovered: string,
): Record<string, unknown[]> {
  const content: Record<string, unknown[]> = {};
  for (const object of objects) {
    const { kind, metadata } = object;
    // The API server renews its own lease.
    if (kind === 'Lease' && metadata.namespace === 'kube-system') continue;
    const isRecreated = (metadata.namespace ?? metadata.name) === recovered || kind === 'IPAddress';
    const id = `${kind} ${metadata.namespace ?? ''}/${metadata.generateName ?? metadata.name}`;
    content[id] = [...(content[id] ?? []), isRecreated ? reproducible(object) : object];
  }
  return content;
}

function reproducible(object: Listed): unknown {
  const { metadata, status, ...rest } = structuredClone(object);
  metadata.name = metadata.generateName ?? metadata.name;
  // No operator is running that would adopt its objects again.
  if (metadata.ownerReferences?.[0]?.apiVersion === 'example.com/v1')
    delete metadata.ownerReferences;
  const kept = {
    ...rest,
    metadata: { annotations: {}, ...metadata },
    status: rest.kind === 'Widget' ? status : null,
  };
  return JSON.parse(
    JSON.stringify(kept, (name, value) => (SERVER_SET.test(name) ? undefined : value)),
  );
}

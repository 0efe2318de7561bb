/** Generates the minimal RBAC manifest that lets a Kubernetes user reach etcd. */
import { Document, isScalar, visit } from 'yaml';

/** A permission that the user was denied. */
export interface MissingPermission {
  user: string;
  verb: string;
  resource: string;
  /** null means all namespaces. */
  namespace: string | null;
}

const API = 'rbac.authorization.k8s.io';
const NAME = 'raftdeck';
const SERVICE_ACCOUNT = /^system:serviceaccount:([^:]+):(.+)$/;

/** Grants every permission that the tunnel needs, so that the user has to ask an administrator only once. */
export function manifestFor(
  { user, namespace }: Pick<MissingPermission, 'user' | 'namespace'>,
  secrets: readonly string[],
): string {
  const prefix = namespace === null ? 'Cluster' : '';
  const metadata = { name: NAME, ...(namespace === null ? {} : { namespace }) };
  const rule = (resources: string, verbs: string[]) => ({
    apiGroups: [''],
    resources: [resources],
    verbs,
  });
  const role = {
    apiVersion: `${API}/v1`,
    kind: `${prefix}Role`,
    metadata,
    rules: [
      rule('pods', ['get', 'list']),
      // Which of the two verbs a WebSocket needs depends on the Kubernetes version.
      rule('pods/portforward', ['get', 'create']),
      ...(secrets.length === 0 ? [] : [{ ...rule('secrets', ['get']), resourceNames: secrets }]),
    ],
  };
  const binding = {
    apiVersion: `${API}/v1`,
    kind: `${prefix}RoleBinding`,
    metadata,
    roleRef: { apiGroup: API, kind: `${prefix}Role`, name: NAME },
    subjects: [subjectOf(user)],
  };
  return [role, binding].map(toYaml).join('---\n');
}

/** Lists of scalars are written on one line. */
function toYaml(object: object): string {
  const document = new Document(object);
  visit(document, {
    Seq(_, list) {
      list.flow = list.items.every(isScalar);
    },
  });
  return document.toString({ flowCollectionPadding: false });
}

function subjectOf(user: string): Record<string, string> {
  const [, namespace, name] = SERVICE_ACCOUNT.exec(user) ?? [];
  if (namespace === undefined || name === undefined)
    return { apiGroup: API, kind: 'User', name: user };
  return { kind: 'ServiceAccount', name, namespace };
}

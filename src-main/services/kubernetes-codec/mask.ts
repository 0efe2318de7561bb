// Hides the contents of Secrets and Helm releases.
import { createHmac, randomBytes } from 'node:crypto';
import { isObject, type Json, type JsonObject, toJson } from './json.ts';
import { isUndecodedName } from './problems.ts';

/** The key never leaves the process, so a mask cannot be used to test guesses of a password. */
const MASK_KEY = randomBytes(32);

const PUBLIC_SECRET_FIELDS = new Set(['apiVersion', 'kind', 'type', 'immutable']);
/** Any other annotation may hold a copy of the data, as those of kubectl, kapp and OpenShift do, or a hash of it. */
const PUBLIC_ANNOTATIONS = new Set([
  'kubernetes.io/service-account.name',
  'kubernetes.io/service-account.uid',
  'meta.helm.sh/release-name',
  'meta.helm.sh/release-namespace',
  'helm.sh/hook',
  'helm.sh/resource-policy',
  'cert-manager.io/certificate-name',
  'cert-manager.io/common-name',
  'cert-manager.io/alt-names',
  'cert-manager.io/issuer-group',
  'cert-manager.io/issuer-kind',
  'cert-manager.io/issuer-name',
  'argocd.argoproj.io/tracking-id',
  'openshift.io/token-secret.name',
]);
const PUBLIC_METADATA = new Set(
  `name generateName namespace selfLink uid resourceVersion generation creationTimestamp deletionTimestamp
  deletionGracePeriodSeconds labels ownerReferences finalizers clusterName managedFields`.split(
    /\s+/,
  ),
);

/**
 * Replaces each secret entry with `<masked 1a2b3c4d>`. Within one process, equal entries get equal masks, so a diff of
 * masked objects shows which entries changed. The given object is not modified.
 */
export function mask(object: JsonObject): { object: JsonObject; isMasked: boolean } {
  let isMasked = false;
  const hide = (name: string, value: Json): Json => {
    isMasked = true;
    const hash = createHmac('sha256', MASK_KEY).update(toJson([name, value]));
    return `<masked ${hash.digest('hex').slice(0, 8)}>`;
  };
  const hideMetadata = (name: string, value: Json): Json => {
    if (PUBLIC_METADATA.has(name) || value === null) return value;
    if (name !== 'annotations' || !isObject(value)) return hide(name, value);
    return mapValues(value, (key, text) => (PUBLIC_ANNOTATIONS.has(key) ? text : hide(key, text)));
  };
  const hideField = (name: string, value: Json): Json => {
    if (name === 'metadata' && isObject(value)) return mapValues(value, hideMetadata);
    if (PUBLIC_SECRET_FIELDS.has(name) || value === null) return value;
    return isObject(value) && !isUndecodedName(name) ? mapValues(value, hide) : hide(name, value);
  };
  const visit = (item: Json, isSecret = false): Json => {
    if (!isObject(item)) return item;
    if (item.kind === 'List' || item.kind === 'SecretList') {
      if (!Array.isArray(item.items)) return item;
      return { ...item, items: item.items.map((one) => visit(one, item.kind === 'SecretList')) };
    }
    return isSecret || holdsSecrets(item) ? mapValues(item, hideField) : item;
  };
  const masked = visit(object) as JsonObject;
  return { object: masked, isMasked };
}

/** An object whose kind was lost to damage may be a Secret. */
function holdsSecrets({ apiVersion, kind, metadata, data }: JsonObject): boolean {
  if (kind === '' || (kind === 'Secret' && !String(apiVersion).includes('/'))) return true;
  if (kind !== 'ConfigMap' || !isObject(metadata)) return false;
  const labels = isObject(metadata.labels) ? metadata.labels : {};
  // Helm 3 and Helm 2 label their releases differently.
  const isFromHelm = labels.owner === 'helm' || labels.OWNER === 'TILLER';
  return (
    String(metadata.name).startsWith('sh.helm.release.') ||
    (isFromHelm && (!isObject(data) || 'release' in data))
  );
}

function mapValues(object: JsonObject, change: (name: string, value: Json) => Json): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, change(name, value)]),
  );
}

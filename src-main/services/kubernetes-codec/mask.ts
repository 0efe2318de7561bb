// Hides the contents of Secrets and Helm releases.
import { createHmac, randomBytes } from 'node:crypto';
import { isObject, type Json, type JsonObject, toJson } from './json.ts';
import { isUndecodedName } from './problems.ts';

/** The key never leaves the process, so a mask cannot be used to test guesses of a password. */
const MASK_KEY = randomBytes(32);

const PUBLIC_SECRET_FIELDS = new Set(['apiVersion', 'kind', 'metadata', 'type', 'immutable']);
/** The annotations in which kubectl, kapp, Rancher and some operators keep a copy of the entire object. */
const COPY_ANNOTATION = /last-applied|\/(applied|original)$/;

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
  const hideCopies = (name: string, value: Json): Json => {
    if (isUndecodedName(name)) return hide(name, value);
    if (name !== 'annotations' || !isObject(value)) return value;
    return mapValues(value, (key, text) => (COPY_ANNOTATION.test(key) ? hide(key, text) : text));
  };
  const hideField = (name: string, value: Json): Json => {
    if (name === 'metadata' && isObject(value)) return mapValues(value, hideCopies);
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

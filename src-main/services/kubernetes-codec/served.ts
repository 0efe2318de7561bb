// The changes that an API server makes to a stored object whenever it reads one.
import { isObject, type Json, type JsonObject } from './json.ts';

/** A definition with more versions stays as stored, because repeating its schema could exhaust memory. */
const MAX_VERSIONS = 32;

/** Returns the object at a path, or an empty one that is not part of `parent`. */
function at(parent: Json | undefined, ...path: string[]): JsonObject {
  const found = path.reduce((item, name) => (isObject(item) ? item[name] : undefined), parent);
  return isObject(found) ? found : {};
}

function objectsOf(list: Json | undefined): JsonObject[] {
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** Moves a field if it is present. */
function move(from: JsonObject, name: string, targets: JsonObject[], newName = name): void {
  const value = from[name];
  delete from[name];
  if (value !== undefined) for (const target of targets) target[newName] = value;
}

/** Modifies the object in place. */
export function convertToServed(object: JsonObject): void {
  switch (`${object.apiVersion} ${object.kind}`) {
    case 'batch/v1 Job': {
      const { labels } = at(object, 'spec', 'template', 'metadata');
      if (isObject(labels)) at(object, 'metadata').labels ??= { ...labels };
      break;
    }
    case 'v1 PersistentVolume':
    case 'v1 PersistentVolumeClaim':
      at(object, 'status').phase ??= 'Pending';
      break;
    case 'apps/v1 StatefulSet':
      for (const claim of objectsOf(at(object, 'spec').volumeClaimTemplates)) {
        Object.assign(claim, { apiVersion: 'v1', kind: 'PersistentVolumeClaim' });
      }
      break;
    // Kubernetes still stores this version, but has not served or accepted it since 1.22.
    case 'apiextensions.k8s.io/v1beta1 CustomResourceDefinition':
      if (objectsOf(at(object, 'spec').versions).length > MAX_VERSIONS) break;
      object.apiVersion = 'apiextensions.k8s.io/v1';
      upgradeDefinition(at(object, 'spec'));
      break;
    case 'apiregistration.k8s.io/v1beta1 APIService':
      object.apiVersion = 'apiregistration.k8s.io/v1';
      break;
  }
}

/** v1beta1 keeps the settings that all versions share at the top, and v1 repeats them in each version. */
function upgradeDefinition(spec: JsonObject): void {
  spec.versions ??= [{ name: spec.version ?? '', served: true, storage: true }];
  delete spec.version;
  const versions = objectsOf(spec.versions);
  move(spec, 'validation', versions, 'schema');
  for (const name of ['subresources', 'additionalPrinterColumns', 'selectableFields']) {
    move(spec, name, versions);
  }
  for (const column of versions.flatMap((version) => objectsOf(version.additionalPrinterColumns))) {
    move(column, 'JSONPath', [column], 'jsonPath');
  }
  const conversion = at(spec, 'conversion');
  const webhook: JsonObject = {};
  move(conversion, 'webhookClientConfig', [webhook], 'clientConfig');
  move(conversion, 'conversionReviewVersions', [webhook]);
  if (Object.keys(webhook).length > 0) conversion.webhook = webhook;
  // The default is true in v1beta1, and false in v1.
  spec.preserveUnknownFields ??= true;
  if (spec.preserveUnknownFields === false) delete spec.preserveUnknownFields;
}

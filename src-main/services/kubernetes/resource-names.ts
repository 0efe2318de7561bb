/** Resolves the names that kubectl accepts for a resource: NAME[.VERSION][.GROUP]. */

import { fallbackOn } from '#base/errors.ts';
import { groupOf, objectAt } from './clean-object.ts';
import { BUILT_IN_KINDS, definitionKey, isCustom, pluralOf } from './object-keys.ts';
import type { Folder } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

/** A resource with one of its keys, which exists at that revision, or with only its folder as the key. */
export type Sample = Folder & { key: Buffer };

const SHORT_NAMES: ReadonlyMap<string, string> = new Map(
  `cj=cronjob cm=configmap crd=customresourcedefinition crds=customresourcedefinition csr=certificatesigningrequest
  deploy=deployment ds=daemonset ep=endpoints ev=event hpa=horizontalpodautoscaler ing=ingress ip=ipaddress
  limits=limitrange netpol=networkpolicy no=node ns=namespace pc=priorityclass pdb=poddisruptionbudget po=pod
  psp=podsecuritypolicy pv=persistentvolume pvc=persistentvolumeclaim quota=resourcequota rc=replicationcontroller
  rs=replicaset sa=serviceaccount sc=storageclass sts=statefulset svc=service vac=volumeattributesclass`
    .split(/\s+/)
    .map((pair) => pair.split('=') as [string, string]),
);
/** The built-in resources of kubectl's category `all`. */
const ALL = ['po', 'rc', 'svc', 'ds', 'deploy', 'rs', 'sts', 'hpa', 'cj', 'job'];

/** Returns the folders that a name stands for. Several groups can have a kind of the same name. */
export async function resolveResource(
  reader: StoreReader,
  text: string,
  samples: readonly Sample[],
): Promise<string[]> {
  const wanted = text.toLowerCase();
  if (wanted.includes('/')) return [wanted];
  const [, name = '', group = ''] =
    /^([^.]*)(?:\.v\d+(?:(?:alpha|beta)\d+)?(?=\.|$))?\.?(.*)$/.exec(wanted) ?? [];
  const builtIn = builtInFolders(name);
  if (builtIn.length > 0 && group === '') return builtIn;
  const found = new Set(wanted === 'all' ? ALL.flatMap(builtInFolders) : []);
  for (const sample of samples) {
    if (BUILT_IN_KINDS.has(sample.resource) && !builtIn.includes(sample.resource)) continue;
    if (await isNamed(reader, sample, name, group)) found.add(sample.resource);
  }
  return [...found];
}

function builtInFolders(name: string): string[] {
  const long = SHORT_NAMES.get(name) ?? name;
  return [...BUILT_IN_KINDS]
    .filter(([folder, kind]) => [folder, kind.toLowerCase(), pluralOf(kind)].includes(long))
    .map(([folder]) => folder);
}

async function isNamed(
  reader: StoreReader,
  { store, resource, revision, key }: Sample,
  name: string,
  group: string,
): Promise<boolean> {
  const object = (await reader.get(key, revision).catch(fallbackOn('Compacted', null)))?.object;
  // The group of an encrypted built-in object is unknown. kubectl also accepts the start of a group.
  const own = isCustom(resource) ? resource.split('/')[0] : object && groupOf(object);
  if (own?.startsWith(group) === false) return false;
  const kind = String(object?.kind ?? '').toLowerCase();
  if (
    BUILT_IN_KINDS.has(resource) ||
    [resource.split('/').at(-1), kind, pluralOf(kind)].includes(name)
  )
    return true;
  const definition = await reader.intact(definitionKey(store, resource), revision);
  const names = objectAt(definition ?? {}, 'spec', 'names');
  const defined = String(names.kind ?? '').toLowerCase();
  return [defined, names.singular, names.shortNames, names.categories].flat().includes(name);
}

// Writes the schema table of services/kubernetes-codec from the sources of Kubernetes' Go modules. It needs `go`, but
// only to download them. schema.ts describes the table's format.
//
//     node resources/kubernetes/generate.ts [MINOR]     38 for Kubernetes 1.38; the default is the newest release
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type ApiPackage, type Field, type ReadOptions, readPackage } from './go-package.ts';

interface Schemas {
  messages: Map<string, Field[]>;
  /** The message of each API version and kind. */
  kinds: Map<string, string>;
}

const OUTPUT = new URL('../../src-main/services/kubernetes-codec/schema-table.ts', import.meta.url);

/** Older releases contribute the kinds and fields that were removed since, because snapshots still hold them. */
const OLDEST_MINOR = 19;
const EVERY_RELEASE = ['k8s.io/apimachinery', 'k8s.io/api'];
/** apiextensions-api holds the types that apiextensions-apiserver held before 1.38. */
const NEWEST_RELEASE = ['k8s.io/apiextensions-api', 'k8s.io/kube-aggregator'];

/** Types with their own MarshalJSON. custom-types.ts converts them. */
const CUSTOM =
  /\.(meta\.v1\.(Time|MicroTime|Duration|FieldsV1)|resource\.Quantity|intstr\.IntOrString|runtime\.RawExtension|apiextensions\.\w+\.JSON)$/;
/** Types that replaced another type in a field, and lack some of its fields. */
const PREDECESSORS = new Map([
  ['k8s.io.api.core.v1.VolumeResourceRequirements', 'k8s.io.api.core.v1.ResourceRequirements'],
]);
const OBJECT_META = 'k8s.io.apimachinery.pkg.apis.meta.v1.ObjectMeta';

const go = (...args: string[]) => {
  const { error, stdout, stderr } = spawnSync('go', args, { cwd: tmpdir(), encoding: 'utf8' });
  if (error) throw new Error('Cannot run go. Install it from https://go.dev/dl/.');
  return { stdout: stdout.trim(), stderr };
};
const shortName = (name: string) => name.replace(/^.*\./, '');

/** Returns the last patch of each stable release, newest first. */
function releases(newestMinor: number): string[] {
  const { stdout, stderr } = go('list', '-m', '-versions', 'k8s.io/api');
  const byMinor = new Map<number, string>();
  for (const [version, digits] of stdout.matchAll(/v0\.(\d+)\.\d+(?= |$)/g)) {
    const minor = Number(digits);
    if (minor >= OLDEST_MINOR && minor <= newestMinor) byMinor.set(minor, version);
  }
  if (byMinor.size === 0) throw new Error(`Found no release of k8s.io/api. ${stderr}`);
  // A module proxy may list only the versions that it has cached.
  const newest = Math.max(...byMinor.keys());
  const minors = Array.from({ length: newest - OLDEST_MINOR + 1 }, (_, age) => newest - age);
  return minors.map((minor) => byMinor.get(minor) ?? `v0.${minor}.0`);
}

/** Returns the API packages of one release. */
function readRelease(modules: string[], version: string, warn: ReadOptions['warn']): ApiPackage[] {
  const cache = go('env', 'GOMODCACHE').stdout;
  const dirOf = (path: string) => join(cache, path.replace(/^[^/]+\/[^/]+/, `$&@${version}`));
  return modules.flatMap((module) => {
    // An older Go reports that it cannot compile the module, but still extracts the sources.
    const { stderr } = go('mod', 'download', `${module}@${version}`);
    const root = dirOf(module);
    if (!existsSync(root)) throw new Error(`Cannot download ${module}@${version}. ${stderr}`);
    return readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((path) => /v\d\w*[/\\]generated\.proto$/.test(path) && !path.includes('test'))
      .sort()
      .map((path) =>
        readPackage(join(root, dirname(path)), { dirOf, isCustom: (n) => CUSTOM.test(n), warn }),
      );
  });
}

function fieldsOf(messages: Schemas['messages'], type: string): Field[] {
  const fields = messages.get(type);
  if (fields === undefined) throw new Error(`No definition of ${type}`);
  return fields;
}

/** Merges the releases. The newest definition of a field number wins. */
function readAll(versions: string[]): Schemas {
  const messages = new Map<string, Field[]>();
  const kinds = new Map<string, string>();
  const addFields = (name: string, fields: Field[]) => {
    const newer = messages.get(name);
    const removed = fields
      .filter(({ number }) => !newer?.some((field) => field.number === number))
      .map((field) => (newer === undefined ? field : { ...field, rule: '' }));
    messages.set(name, [...(newer ?? []), ...removed]);
  };
  for (const [age, version] of versions.entries()) {
    const modules = age === 0 ? [...EVERY_RELEASE, ...NEWEST_RELEASE] : EVERY_RELEASE;
    for (const found of readRelease(modules, version, age === 0 ? console.warn : () => {})) {
      for (const [name, fields] of found.messages) {
        addFields(name, fields);
        const isKind = fields.some(({ type }) => type === OBJECT_META);
        const isNested = /(Spec|Meta|PersistentVolumeClaimTemplate)$/.test(name);
        if (isKind && !isNested && !name.includes('apimachinery')) {
          kinds.set(`${found.apiVersion} ${shortName(name)}`, name);
        }
      }
    }
  }
  for (const [name, older] of PREDECESSORS) addFields(name, fieldsOf(messages, older));
  return { messages, kinds };
}

/** Names the types that the kinds use. Identical types, which are common across API versions, share one line. */
function writeTable({ messages, kinds }: Schemas): { kinds: string; types: string } {
  const names = new Map<string, string>();
  const nameOfLine = new Map<string, string>();
  const counts = new Map<string, number>();
  const lines: string[] = [];
  const newName = (short: string) => {
    counts.set(short, (counts.get(short) ?? 0) + 1);
    return counts.get(short) === 1 ? short : `${short}.${counts.get(short)}`;
  };
  const visiting = new Set<string>();

  function nameOf(type: string): string {
    if (!type.includes('.') || CUSTOM.test(type)) return shortName(type);
    // A recursive type needs its name before its line is complete.
    if (visiting.has(type) && !names.has(type)) names.set(type, newName(shortName(type)));
    const known = names.get(type);
    if (known !== undefined) return known;
    visiting.add(type);
    const fields = fieldsOf(messages, type)
      .toSorted((a, b) => a.number - b.number)
      .map((field) =>
        `${field.number} ${field.name} ${field.shape}${nameOf(field.type)} ${field.rule}`.trim(),
      )
      .join();
    visiting.delete(type);
    const line = `${shortName(type)}=${fields}`;
    const shared = names.has(type) ? undefined : nameOfLine.get(line);
    const name = shared ?? names.get(type) ?? newName(shortName(type));
    if (shared === undefined) {
      nameOfLine.set(line, name);
      lines.push(`${name}=${fields}`);
    }
    names.set(type, name);
    return name;
  }

  const byVersion = new Map<string, string[]>();
  for (const [kind, type] of kinds) {
    const [apiVersion = ''] = kind.split(' ');
    byVersion.set(apiVersion, [...(byVersion.get(apiVersion) ?? []), nameOf(type)]);
  }
  const kindLines = [...byVersion].map(([apiVersion, types]) => `${apiVersion}=${types}`);
  return { kinds: kindLines.sort().join('\n'), types: lines.sort().join('\n') };
}

const versions = releases(Number(process.argv[2] ?? Infinity));
const all = readAll(versions);
const { kinds, types } = writeTable(all);
writeFileSync(
  OUTPUT,
  `// Generated by resources/kubernetes/generate.ts. Do not edit. schema.ts describes the format.
// Source: ${[...EVERY_RELEASE, ...NEWEST_RELEASE].join(', ')} at ${versions[0]},
// and the first two at every release back to ${versions.at(-1)}. Copyright The Kubernetes Authors, Apache License 2.0.

export const KINDS: string = \`${kinds}\`;

export const TYPES: string = \`${types}\`;
`,
);
console.log(`${all.kinds.size} kinds from ${versions.join(' ')}`);

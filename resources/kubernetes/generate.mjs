// Writes the schema table of services/kubernetes-codec from the sources of Kubernetes' Go modules. It needs `go`, but
// only to download them. schema.ts describes the table's format.
//
//     node resources/kubernetes/generate.mjs [MINOR]     38 for Kubernetes 1.38; the default is the newest release
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readPackage } from './go-package.mjs';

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

const go = (...args) => {
  const { error, stdout, stderr } = spawnSync('go', args, { cwd: tmpdir(), encoding: 'utf8' });
  if (error) throw new Error('Cannot run go. Install it from https://go.dev/dl/.');
  return { stdout: stdout.trim(), stderr };
};
const shortName = (name) => name.split('.').at(-1);

/** Returns the last patch of each stable release, newest first. */
function releases(newestMinor) {
  const { stdout, stderr } = go('list', '-m', '-versions', 'k8s.io/api');
  const byMinor = new Map();
  for (const [version, minor] of stdout.matchAll(/v0\.(\d+)\.\d+(?= |$)/g)) {
    if (minor >= OLDEST_MINOR && minor <= newestMinor) byMinor.set(Number(minor), version);
  }
  if (byMinor.size === 0) throw new Error(`Found no release of k8s.io/api. ${stderr}`);
  // A module proxy may list only the versions that it has cached.
  const newest = Math.max(...byMinor.keys());
  const minors = Array.from({ length: newest - OLDEST_MINOR + 1 }, (_, age) => newest - age);
  return minors.map((minor) => byMinor.get(minor) ?? `v0.${minor}.0`);
}

/** Returns the API packages of one release. */
function readRelease(modules, version, warn) {
  const cache = go('env', 'GOMODCACHE').stdout;
  const dirOf = (path) => join(cache, path.replace(/^[^/]+\/[^/]+/, `$&@${version}`));
  return modules.flatMap((module) => {
    // An older Go reports that it cannot compile the module, but still extracts the sources.
    const { stderr } = go('mod', 'download', `${module}@${version}`);
    const root = dirOf(module);
    if (!existsSync(root)) throw new Error(`Cannot download ${module}@${version}. ${stderr}`);
    return readdirSync(root, { recursive: true })
      .filter((path) => /v\d\w*[/\\]generated\.proto$/.test(path) && !path.includes('test'))
      .sort()
      .map((path) =>
        readPackage(join(root, dirname(path)), { dirOf, isCustom: (n) => CUSTOM.test(n), warn }),
      );
  });
}

/** Merges the releases. The newest definition of a field number wins. */
function readAll(versions) {
  const messages = new Map();
  const kinds = new Map();
  const addFields = (name, fields) => {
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
  for (const [name, older] of PREDECESSORS) addFields(name, messages.get(older));
  return { messages, kinds };
}

/** Names the types that the kinds use. Identical types, which are common across API versions, share one line. */
function writeTable({ messages, kinds }) {
  const names = new Map();
  const nameOfLine = new Map();
  const counts = new Map();
  const lines = [];
  const newName = (short) => {
    counts.set(short, (counts.get(short) ?? 0) + 1);
    return counts.get(short) === 1 ? short : `${short}.${counts.get(short)}`;
  };
  const visiting = new Set();

  function nameOf(type) {
    if (!type.includes('.') || CUSTOM.test(type)) return shortName(type);
    // A recursive type needs its name before its line is complete.
    if (visiting.has(type) && !names.has(type)) names.set(type, newName(shortName(type)));
    if (names.has(type)) return names.get(type);
    if (!messages.has(type)) throw new Error(`No definition of ${type}`);
    visiting.add(type);
    const fields = messages
      .get(type)
      .toSorted((a, b) => a.number - b.number)
      .map((field) =>
        `${field.number} ${field.name} ${field.shape}${nameOf(field.type)} ${field.rule}`.trim(),
      )
      .join();
    visiting.delete(type);
    const line = `${shortName(type)}=${fields}`;
    if (names.has(type) || !nameOfLine.has(line)) {
      nameOfLine.set(line, names.get(type) ?? newName(shortName(type)));
      lines.push(`${nameOfLine.get(line)}=${fields}`);
    }
    names.set(type, nameOfLine.get(line));
    return names.get(type);
  }

  const byVersion = new Map();
  for (const [kind, type] of kinds) {
    const [apiVersion] = kind.split(' ');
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
  `// Generated by resources/kubernetes/generate.mjs. Do not edit. schema.ts describes the format.
// Source: ${[...EVERY_RELEASE, ...NEWEST_RELEASE].join(', ')} at ${versions[0]},
// and the first two at every release back to ${versions.at(-1)}. Copyright The Kubernetes Authors, Apache License 2.0.

export const KINDS: string = \`${kinds}\`;

export const TYPES: string = \`${types}\`;
`,
);
console.log(`${all.kinds.size} kinds from ${versions.join(' ')}`);

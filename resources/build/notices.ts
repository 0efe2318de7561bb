// Collects the licence texts of everything that is shipped: bundled packages, installed packages and derived files.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface ShippedPackage {
  name: string;
  version: string;
  text?: string | undefined;
}

interface LockFile {
  packages: Record<string, { version: string; dev?: boolean; optional?: boolean }>;
}

/** A title and its licence text. */
type Work = [string, string];

const BUNDLES = ['main/app', 'main/cli', 'main/node', 'renderer'];
const RULE = '='.repeat(80);
/** A shorter text only names its licence. */
const MIN_TEXT_LENGTH = 400;

const INTRO = `Raftdeck includes the software that is listed below. The desktop app also
includes Electron and Chromium, whose licences are in LICENSE.electron.txt and
LICENSES.chromium.html in its installation folder.`;

const root = join(import.meta.dirname, '..', '..');
const read = (...path: string[]) => readFileSync(join(root, ...path), 'utf8').replaceAll('\r', '');
const installed = (path: string) => read('node_modules', path);
const headerOf = (path: string) =>
  /^(?:\/\/.*\n)+/.exec(installed(path))?.[0].replace(/^\/\/ ?/gm, '');

/** Returns the notices that no package's own licence file covers. */
function derivedWorks(): Work[] {
  const apache = installed('@grpc/grpc-js/LICENSE');
  const lmdb = 'lmdb/dependencies/lmdb/libraries/liblmdb';
  return [
    ["etcd's API definitions, Copyright The etcd Authors", apache],
    ["gRPC's health service definition, Copyright The gRPC Authors", apache],
    ["Google's HTTP annotations, Copyright Google LLC", apache],
    ["Kubernetes' API schemas, Copyright The Kubernetes Authors", apache],
    [
      'LMDB, compiled into lmdb',
      `${installed(`${lmdb}/COPYRIGHT`)}\n${installed(`${lmdb}/LICENSE`)}`,
    ],
    ['LZ4, compiled into lmdb', installed('lmdb/dependencies/lz4/lib/LICENSE')],
    ["Vite's module loader", installed('vite/LICENSE.md').replace(/\n# .*/s, '')],
    ["Rolldown's module helpers", installed('rolldown/LICENSE')],
  ];
}

/** The texts of packages that are published without one. */
const MISSING_TEXTS: Record<string, () => string> = {
  '@bufbuild/protobuf': () =>
    ['index.js', 'wire/varint.js']
      .map((file) => headerOf(`@bufbuild/protobuf/dist/esm/${file}`))
      .join('\n'),
  // Its package.json names this author and the MIT licence, which is also ours.
  'weak-lru-cache': () => read('LICENSE').replace(/^Copyright.*/m, 'Copyright (c) Kris Zyp'),
};

/** Returns a package's licence and notice files, or else the licence section of its README. */
function textIn(folder: string): string | undefined {
  const names = existsSync(join(root, folder)) ? readdirSync(join(root, folder)) : [];
  const textOf = (pattern: RegExp) =>
    names
      .filter((name) => pattern.test(name))
      .map((name) => read(folder, name))
      .join('\n');
  return (
    textOf(/^(?:licen[cs]e|copying|notice)/i) || textOf(/^readme/i).split(/^#+ licen[cs]e$/im)[1]
  );
}

/** Lists the packages that Vite has bundled, and those that npm installs. An optional package is a binary of another. */
export function shippedPackages(): ShippedPackage[] {
  const bundled = BUNDLES.flatMap((name) => JSON.parse(read('dist', name, '.vite/licenses.json')));
  const { packages }: LockFile = JSON.parse(read('package-lock.json'));
  const external = Object.entries(packages)
    .filter(([folder, { dev, optional }]) => folder !== '' && !dev && !optional)
    .map(([folder, { version }]) => ({
      name: folder.replace(/^.*node_modules\//, ''),
      version,
      text: textIn(folder),
    }));
  return [...bundled, ...external];
}

/** Throws if a package has no licence text. Works with the same text share a section. */
export function noticesOf(packages: readonly ShippedPackage[]): string {
  const works = packages.map(({ name, version, text: own }): Work => {
    const text = MISSING_TEXTS[name]?.() ?? own ?? textIn(`node_modules/${name}`) ?? '';
    if (text.length < MIN_TEXT_LENGTH)
      throw new Error(
        `${name} has no licence text. Add it to MISSING_TEXTS in resources/build/notices.ts.`,
      );
    return [`${name} ${version}`, text];
  });
  const titlesByText = new Map<string, Set<string>>();
  for (const [title, raw] of [...derivedWorks(), ...works.sort()]) {
    const text = raw.trim();
    titlesByText.getOrInsertComputed(text, () => new Set()).add(title);
  }
  const sections = [...titlesByText].map(([text, titles]) =>
    [RULE, ...titles, RULE, '', text].join('\n'),
  );
  return `${[INTRO, ...sections].join('\n\n')}\n`;
}

/*
 * Merges the small modules that commands share with the app. Otherwise Rolldown makes a chunk for each combination of
 * importers, and a command without an open app reads 200 files, each of which costs as much as 10 kB of code.
 */
import { normalizePath, type Plugin, type Rolldown } from 'vite';

type Graph = ReadonlyMap<string, Rolldown.ModuleInfo>;

const matching = (path: RegExp) => (id: string) => path.test(normalizePath(id));
const isEveryday = matching(
  /\/hosts\/cli\/(keys\/(put|read|list)|status\/status|target\/read-cluster)\.ts$/,
);
const isDirectRead = matching(
  /\/(cli\/(keys\/read|target\/(read-cluster|direct))|services\/keys\/keys)\.ts$/,
);
const isApp = matching(/\/services\/app\/app\.ts$/);
const isCluster = matching(/\/services\/clusters\/cluster\.ts$/);
const isHost = matching(/\/src-main\/hosts\//);
const isSource = matching(/\/src-main\//);
const isZod = matching(/\/node_modules\/zod\//);

/** A module is small if it and its imports, other than zod, add at most this much to the everyday commands. */
const SMALL_CHARS = 12_000;

let names = new Map<string, string>();

export const sharedChunks: Plugin = {
  name: 'shared-chunks',
  options: (given) => ({
    ...given,
    preserveEntrySignatures: 'allow-extension',
    // The everyday commands share a chunk on purpose, although some import each other's modules on demand.
    checks: { ...given.checks, ineffectiveDynamicImport: false },
  }),
  buildEnd() {
    const modules = [...this.getModuleIds()].flatMap((id) => this.getModuleInfo(id) ?? []);
    names = chunkNames(new Map(modules.map((module) => [module.id, module])));
  },
  outputOptions: (given) => ({
    ...given,
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ debugName: 'shared', name: (id) => names.get(id) }],
    },
  }),
};

/**
 * Returns the chunk of each merged module, and leaves the others to Rolldown. The imports of a merged module are merged
 * too, into the same chunk or one that needs less, so the chunks have no cycles.
 */
function chunkNames(graph: Graph): Map<string, string> {
  const ids = [...graph.keys()];
  const everyday = reach(graph, ids.filter(isEveryday));
  const addedBy = (id: string) => [...reach(graph, [id]).difference(everyday)];
  const isSmall = (id: string): boolean => {
    const own = addedBy(id).filter((one) => !isZod(one));
    return own.reduce((sum, one) => sum + (graph.get(one)?.code?.length ?? 0), 0) <= SMALL_CHARS;
  };
  const kindOf = (id: string): string => {
    if (everyday.has(id)) return 'everyday';
    if (isZod(id)) return 'zod';
    if (addedBy(id).some(isZod)) return 'schemas';
    return addedBy(id).some((one) => one.startsWith('node:')) ? 'system' : 'small';
  };
  // The test library, the workers and a direct read must not load what only other commands need.
  const entries = ids.filter((id) => graph.get(id)?.isEntry).sort();
  const apart = [...entries.map((id) => [id]), ids.filter(isDirectRead)].map((roots) =>
    reach(graph, roots),
  );
  const entryBits = (id: string) => apart.reduce((bits, one) => 2 * bits + Number(one.has(id)), 0);
  const shared = reach(graph, ids.filter(isApp)).intersection(importsOfCommands(graph));
  const merged = everyday.union(reach(graph, [...shared].filter(isSource).filter(isSmall)));
  return new Map([...merged].map((id) => [id, `${kindOf(id)}${entryBits(id)}`]));
}

/** Returns the imports of the commands that do not run the services themselves. */
function importsOfCommands(graph: Graph): Set<string> {
  const onDemand = [...graph.values()].filter((module) => module.dynamicImporters.some(isHost));
  const imports = onDemand.map(({ id }) => [...reach(graph, [id])]);
  return new Set(imports.filter((ids) => !ids.some(isCluster)).flat());
}

/** Returns these modules and everything that they import statically. */
function reach(graph: Graph, ids: readonly string[]): Set<string> {
  const reached = new Set(ids);
  for (const id of reached) for (const next of graph.get(id)?.importedIds ?? []) reached.add(next);
  return reached;
}

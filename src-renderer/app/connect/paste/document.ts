/** Finds connection settings in YAML or JSON: containers, etcd's configuration file, and clients' `etcd` sections. */
import { POSIX, UNKNOWN } from './dialects.ts';
import { isReference } from './env-file.ts';
import { ScriptReader, type Variables } from './script.ts';
import {
  environmentSource,
  isEmpty,
  programSource,
  type Source,
  sectionSettings,
} from './settings.ts';
import { commandsOf } from './tokenizer.ts';
import type { Tree } from './yaml-fragment.ts';

type Mapping = Record<string, Tree>;

const SECTION = /^(?:etcd3?|external|etcdConfig)$/i;
/** Health checks use addresses inside the container, and annotations repeat the whole object. */
const SKIPPED = /probe$|^(?:healthcheck|lifecycle|annotations|peer-transport-security)$/i;

/** Reads one document, given as the runs of a fragment. */
export function documentSources(runs: readonly Tree[]): Source[] {
  const root: Mapping = {};
  for (const [index, run] of runs.entries()) {
    if (isMapping(run) && isVariable(run)) root.env = [run];
    else if (isMapping(run)) Object.assign(root, run);
    else if (!Array.isArray(run)) continue;
    else if (run.some(isVariable)) root.env = run;
    else root[run.every((item) => typeof item === 'string') ? 'args' : index] = run;
  }
  return sourcesIn(root, '').filter(({ settings }) => !isEmpty(settings));
}

function sourcesIn(tree: Tree, key: string): Source[] {
  if (typeof tree === 'string' || SKIPPED.test(key)) return [];
  if (Array.isArray(tree)) return tree.flatMap((item) => sourcesIn(item, '-'));
  const entries = Object.entries(tree);
  const get = (name: RegExp) => entries.find(([other]) => name.test(other))?.[1];
  const environment = get(/^env(?:ironment|s)?$|^extraEnv(?:Vars)?$/i);
  const command = [get(/^entrypoint$/i), get(/^(?:command|cmd)$/i), get(/^(?:extra)?args$/i)];
  if (environment !== undefined || command.some((part) => part !== undefined)) {
    const own = containerSources(command, variablesOf(environment ?? tree), text(get(/^image$/i)));
    if (own.length > 0 || 'image' in tree) return own;
  }
  // The values of a Secret are encoded.
  const children = entries.flatMap(([name, child]) =>
    tree.kind === 'Secret' && name === 'data' && isMapping(child)
      ? environmentSource(new Map(Object.keys(child).map((secret) => [secret, UNKNOWN])))
      : sourcesIn(child, name),
  );
  return [mappingSource(tree, key), ...children];
}

function mappingSource(mapping: Mapping, key: string): Source {
  const nested = [mapping['client-transport-security'], mapping.tls, mapping.secure, mapping.auth];
  const entries = [mapping, ...nested.filter(isMapping)]
    .flatMap((part) => Object.entries(part))
    .map(([name, value]) => [name, isReference(text(value)) ? UNKNOWN : text(value)] as const);
  // The top of an application's file has the address on which the application itself listens.
  const isListener =
    entries.some(([name, value]) => /^host$/i.test(name) && value === '0.0.0.0') &&
    !entries.some(([, value]) => value === '2379');
  if (SECTION.test(key) || (key === '' && !isListener)) {
    const settings = sectionSettings(entries);
    const login = key === '' ? undefined : settings.password;
    if (settings.addresses ?? settings.domain ?? login) return { kind: 'client', settings };
  }
  const variables = environmentSource(variablesOf(mapping));
  if (Object.keys(mapping).some((name) => /^[A-Z\d_]*ETCD/.test(name))) return variables;
  const source = programSource(entries);
  // Many programs have a `cert-file`; only an address, or etcd's own section, shows that it is etcd's.
  const isEtcd = source.kind === 'client' || source.settings.addresses !== undefined;
  return isEtcd || 'client-transport-security' in mapping ? source : variables;
}

function containerSources(
  parts: readonly (Tree | undefined)[],
  variables: Variables,
  image: string,
): Source[] {
  const reader = new ScriptReader();
  const words = parts.flatMap((part) => {
    if (typeof part === 'string') return wordsOf(part.replaceAll('\n', ' '));
    if (isMapping(part))
      return Object.entries(part).map(([name, value]) => `--${name}=${expandValue(text(value))}`);
    // Wrong indentation folds the following items into the first one.
    const items = (part ?? []).flatMap((item) => text(item).split(/(?<!\s-c) - (?=--)/));
    return items.map((item, index) =>
      expandArgument(
        item,
        variables,
        /^-[a-z]*c$/.test(items[index - 1] ?? '') || item.includes('\n'),
      ),
    );
  });
  reader.container(words, variables, image || 'image');
  return reader.sources;
}

/** Splits a Compose command. Compose substitutes the host's variables first, and those are not known. */
function wordsOf(command: string): string[] {
  const text = command.replace(/\$(\$|\{[^}]*\}|\w+)/g, (_, name: string) =>
    name === '$' ? name : UNKNOWN,
  );
  return [...commandsOf(text, POSIX, () => UNKNOWN)].flat();
}

/** Expands Kubernetes' `$(NAME)` and `$$`. Other references are left to the shell in a script, and unknown elsewhere. */
function expandArgument(value: string, variables: Variables, isScript: boolean): string {
  return value.replace(
    /\$\$|\$\((\w+)\)|\$\{[^}]*\}|\$\(.*\)|\$[A-Za-z_]\w*|\{\{.*?\}\}/g,
    (found, name: string = '') =>
      found === '$$' ? '$' : (variables.get(name) ?? (isScript ? found : UNKNOWN)),
  );
}

function expandValue(value: string): string {
  const expanded = expandArgument(value, new Map(), false);
  return /^<.+>$/.test(expanded) ? UNKNOWN : expanded;
}

/** Reads a map, a list of `NAME=value`, or Kubernetes' list of names and values. */
function variablesOf(tree: Tree): Variables {
  const variables: Variables = new Map();
  if (isMapping(tree)) {
    for (const [name, value] of Object.entries(tree)) variables.set(name, expandValue(text(value)));
  }
  for (const item of Array.isArray(tree) ? tree : []) {
    if (isMapping(item)) {
      const value = 'valueFrom' in item ? UNKNOWN : text(item.value);
      // Kubernetes leaves a lone dollar sign as it is.
      const isLiteral = !isReference(value) && !value.includes('$$');
      variables.set(text(item.name), isLiteral ? value : expandArgument(value, variables, false));
    } else {
      const [, name = '', value = UNKNOWN] = /^([^=]*)(?:=(.*))?$/s.exec(text(item)) ?? [];
      variables.set(name, expandValue(value));
    }
  }
  return variables;
}

function isVariable(item: Tree): boolean {
  if (typeof item === 'string') return /^[A-Z][A-Z\d_]*=/.test(item);
  return isMapping(item) && 'name' in item && ('value' in item || 'valueFrom' in item);
}

function isMapping(tree: Tree | undefined): tree is Mapping {
  return typeof tree === 'object' && !Array.isArray(tree);
}

/** Joins a list with commas. A map in place of a value, such as `{{ template }}`, is unknown. */
function text(tree: Tree | undefined): string {
  if (Array.isArray(tree)) return tree.map(text).join(',');
  return isMapping(tree) ? UNKNOWN : (tree ?? '');
}

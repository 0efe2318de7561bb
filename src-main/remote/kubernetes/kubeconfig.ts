/** Reads and merges kubeconfig files by the rules of kubectl. */

import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { errorMessage } from '#base/errors.ts';
import { decodeText } from '#base/text-encoding.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { kubeError } from './errors.ts';

const text = z.string().nullish();
/** kubectl reads YAML 1.1, in which yes and on are true. */
const flag = z
  .union([z.boolean(), z.stringbool({ truthy: ['y', 'yes', 'on'], falsy: ['n', 'no', 'off'] })])
  .nullish();
const named = z
  .array(
    z
      .looseObject({ name: text })
      .nullable()
      .transform((entry) => entry ?? ({ name: '' } as NonNullable<typeof entry>)),
  )
  .nullish();
const execSchema = z.object({
  apiVersion: z.string(),
  command: z.string().min(1),
  args: z.array(text.transform((arg) => arg ?? '')).nullish(),
  env: z.array(z.object({ name: z.string(), value: text })).nullish(),
  installHint: text,
  provideClusterInfo: flag,
});
const clusterSchema = z.object({
  server: z.string().min(1),
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': flag,
  'tls-server-name': text,
  'proxy-url': text,
  'disable-compression': flag,
  extensions: named,
});
const userSchema = z.object({
  token: text,
  tokenFile: text,
  username: text,
  password: text,
  'client-certificate': text,
  'client-certificate-data': text,
  'client-key': text,
  'client-key-data': text,
  as: text,
  'as-uid': text,
  'as-groups': z.array(z.string()).nullish(),
  'as-user-extra': z.record(z.string(), z.array(z.string()).nullish()).nullish(),
  exec: execSchema.nullish(),
  'auth-provider': z
    .object({ name: z.string(), config: z.record(z.string(), z.string()).nullish() })
    .nullish(),
});
const contextSchema = z.object({ cluster: z.string(), user: text, namespace: text });
const fileSchema = z.object({
  clusters: named,
  contexts: named,
  users: named,
  'current-context': text,
});

export type KubeExec = z.infer<typeof execSchema>;
export type KubeCluster = z.infer<typeof clusterSchema>;
export type KubeUser = z.infer<typeof userSchema>;

/** A resolved context. Its paths are absolute. */
export interface KubeContext {
  cluster: KubeCluster;
  user: KubeUser;
  /** The context's default namespace. */
  namespace: string;
}

type Table = 'clusters' | 'contexts' | 'users';
/** Relative paths in an entry are resolved against `dir`, the folder of its file. */
interface Entry {
  value: unknown;
  dir: string;
}

/** The fields that contain file paths. */
const PATHS = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile'];

const MAX_ALIASES = 10_000;

export class Kubeconfig {
  readonly files: readonly string[];
  readonly current: string | null = null;
  readonly #tables: Record<Table, Map<string, Entry>> = {
    clusters: new Map(),
    contexts: new Map(),
    users: new Map(),
  };

  /** Reads the given files, or those that kubectl would read. Throws NotFound if none exists. */
  constructor(given?: string, env: NodeJS.ProcessEnv = process.env) {
    const wanted = given ?? (env.KUBECONFIG || join(homedir(), '.kube', 'config'));
    const paths = wanted.split(delimiter).filter((path) => path.trim() !== '');
    this.files = paths.map((path) => resolve(path.replace(/^~(?=[/\\])/, homedir())));
    const there = this.files.filter((path) => existsSync(path));
    if (there.length === 0) {
      throw kubeError(
        'NotFound',
        tunnelMessage('kubeconfigMissing', { files: this.files.join(', ') }),
        tunnelMessage('kubeconfigMissingHint'),
      );
    }
    this.current = there.map((path) => this.#read(path)).find((name) => name !== null) ?? null;
  }

  get names(): string[] {
    return [...this.#tables.contexts.keys()];
  }

  /** Resolves a context. Throws NotFound, or InvalidArgument if an entry is malformed. */
  context(name: string): KubeContext {
    const context = this.#entry('contexts', name, contextSchema);
    const cluster = this.#entry('clusters', context.cluster, clusterSchema);
    const user = context.user ? this.#entry('users', context.user, userSchema) : {};
    const url = cluster.server.includes('://') ? cluster.server : `http://${cluster.server}`;
    const server = parsed(this.files.join(', '), z.url(), () =>
      url.replace(/^\w+:/, (scheme) => scheme.toLowerCase()),
    );
    return { cluster: { ...cluster, server }, user, namespace: context.namespace || 'default' };
  }

  /** Merges a file and returns its current context. Entries of earlier files take precedence. */
  #read(path: string): string | null {
    const dir = dirname(path);
    const file = parsed(path, fileSchema, () => firstDocument(readFileSync(path)) ?? {});
    for (const table of ['clusters', 'contexts', 'users'] as const) {
      const known = this.#tables[table];
      for (const { name, ...rest } of file[table] ?? []) {
        const value = rest[table.slice(0, -1)] ?? {};
        if (!known.has(name ?? '')) known.set(name ?? '', { value, dir });
      }
    }
    return file['current-context'] || null;
  }

  #entry<T>(table: Table, name: string, schema: z.ZodType<T>): T {
    const entry = this.#tables[table].get(name);
    const what = `${table.slice(0, -1)} "${name}"`;
    if (entry === undefined) {
      throw kubeError(
        'NotFound',
        tunnelMessage('kubeEntryMissing', { entry: what, files: this.files.join(', ') }),
      );
    }
    const { value, dir } = entry;
    const found = parsed(`${this.files.join(', ')} (${what})`, schema, () => value);
    const fields = found as Record<string, unknown>;
    for (const field of PATHS) {
      if (fields[field]) fields[field] = resolve(dir, fields[field] as string);
    }
    // A command without a folder is looked up in PATH.
    const { exec } = found as KubeUser;
    if (exec && /[/\\]/.test(exec.command)) exec.command = resolve(dir, exec.command);
    return found;
  }
}

/** kubectl takes UTF-16, merge keys and repeated keys, and ignores further documents. */
function firstDocument(bytes: Buffer): unknown {
  const options = { merge: true, uniqueKeys: false, prettyErrors: true };
  const [document] = parseAllDocuments(decodeText(bytes), options);
  const [error] = document?.errors ?? [];
  // The rest of the message quotes the file, which contains secrets.
  if (error !== undefined) throw new Error(error.message.split(/:?\n/)[0]);
  return document?.toJS({ maxAliasCount: MAX_ALIASES });
}

function parsed<T>(where: string, schema: z.ZodType<T>, read: () => unknown): T {
  try {
    return schema.parse(read());
  } catch (error) {
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    if (issue?.path.length === 0 && issue.code === 'invalid_type')
      throw kubeError('InvalidArgument', tunnelMessage('notKubeconfig', { where }));
    const why =
      issue === undefined
        ? errorMessage(error)
        : [issue.path.join('.'), issue.message].filter(Boolean).join(': ');
    throw kubeError('InvalidArgument', tunnelMessage('kubeconfigInvalid', { where, details: why }));
  }
}

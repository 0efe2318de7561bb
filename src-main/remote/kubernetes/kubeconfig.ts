/** Reads and merges kubeconfig files by the rules of kubectl. */

import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { errorMessage } from '../../base/errors.ts';
import { tunnelMessage } from '../../messages/tunnels.ts';
import { kubeError } from './errors.ts';

const text = z.string().nullish();
const execSchema = z.object({
  apiVersion: z.string(),
  command: z.string().min(1),
  args: z.array(z.string()).nullish(),
  env: z.array(z.object({ name: z.string(), value: z.string() })).nullish(),
  installHint: text,
  provideClusterInfo: z.boolean().nullish(),
});
const clusterSchema = z.object({
  server: z.url(),
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': z.boolean().nullish(),
  'tls-server-name': text,
  'proxy-url': text,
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
  exec: execSchema.nullish(),
  'auth-provider': z
    .object({ name: z.string(), config: z.record(z.string(), z.string()).nullish() })
    .nullish(),
});
const contextSchema = z.object({ cluster: z.string(), user: text, namespace: text });
const named = z.array(z.looseObject({ name: z.string() })).nullish();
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

export class Kubeconfig {
  readonly files: readonly string[];
  readonly current: string | null = null;
  readonly #tables: Record<Table, Map<string, Entry>> = {
    ...{ clusters: new Map(), contexts: new Map(), users: new Map() },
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
    for (const path of there) this.current ??= this.#read(path);
  }

  get names(): string[] {
    return [...this.#tables.contexts.keys()];
  }

  /** Resolves a context. Throws NotFound, or InvalidArgument if an entry is malformed. */
  context(name: string): KubeContext {
    const context = this.#entry('contexts', name, contextSchema);
    return {
      cluster: this.#entry('clusters', context.cluster, clusterSchema),
      user: context.user ? this.#entry('users', context.user, userSchema) : {},
      namespace: context.namespace || 'default',
    };
  }

  /** Merges a file and returns its current context. Entries of earlier files take precedence. */
  #read(path: string): string | null {
    const dir = dirname(path);
    const file = parsed(path, fileSchema, () => parse(readFileSync(path, 'utf8')) ?? {});
    for (const table of ['clusters', 'contexts', 'users'] as const) {
      const known = this.#tables[table];
      for (const { name, ...rest } of file[table] ?? []) {
        const value = rest[table.slice(0, -1)] ?? {};
        if (!known.has(name)) known.set(name, { value, dir });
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
      if (typeof fields[field] === 'string') fields[field] = resolve(dir, fields[field]);
    }
    return found;
  }
}

function parsed<T>(where: string, schema: z.ZodType<T>, read: () => unknown): T {
  try {
    return schema.parse(read());
  } catch (error) {
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    if (issue?.path.length === 0)
      throw kubeError('InvalidArgument', tunnelMessage('notKubeconfig', { where }));
    const why =
      issue === undefined ? errorMessage(error) : `${issue.path.join('.')}: ${issue.message}`;
    throw kubeError('InvalidArgument', tunnelMessage('kubeconfigInvalid', { where, details: why }));
  }
}

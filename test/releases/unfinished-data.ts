/**
 * Writes the data that the thirteenth release added: an operation of each kind whose process was killed. An edit is
 * missing, because it gets its journal only after its writes.
 */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  deleteLossyKeys,
  type Fault,
  lossyClusterId,
  post,
  putLossyKeys,
  type RunWriter,
  readLossyKeys,
  throughRelay,
  type Writer,
} from './lossy-cluster.ts';
import type { AppProgram, Reply } from './program.ts';
import { numberedKeys } from './secured.ts';

/** Values by the keys' names within the operation's folder, in the notation of `readLossyKeys`. */
type Keys = Record<string, string>;

interface Unfinished {
  name: string;
  /** The kind that `keys operations` must report. */
  kind: string;
  before: Keys;
  after: Keys;
  /** Prepares the state `before`, and returns the writer that is killed. */
  prepare(folder: Folder): Promise<Writer>;
}

const LEASE = 7;
const DEAD_LEASE = 8;
/** Enough keys for four transactions. */
const COUNT = 400;
const [A, B] = [numberedKeys('a/', COUNT), numberedKeys('b/', COUNT)];
const A_LEASED = Object.fromEntries(Object.keys(A).map((key) => [key, `${A[key]}@${LEASE}`]));
/** The operations reach these keys only after they have been resumed. */
const LATE_LOCK = { 'a/0399': `lock@${LEASE}` };
const EXCEPTED = { 'a/0398': '0398' };

export const UNFINISHED: Unfinished[] = [
  {
    name: 'a deletion',
    kind: 'delete',
    before: A,
    after: {},
    prepare: (folder) => folder.fill(A, `delete --yes --prefix ${folder.path}`),
  },
  {
    name: 'a copy that includes a key with a lease',
    kind: 'copy',
    before: { ...A, ...LATE_LOCK },
    after: { ...A, ...LATE_LOCK, ...B, 'b/0399': 'lock' },
    prepare: (folder) =>
      folder.fill({ ...A, ...LATE_LOCK }, `copy ${folder.aToB} --include-leased`),
  },
  {
    name: 'a move',
    kind: 'move',
    before: { ...A, ...LATE_LOCK },
    after: { ...B, 'b/0399': `lock@${LEASE}` },
    prepare: (folder) => folder.fill({ ...A, ...LATE_LOCK }, `move ${folder.aToB}`),
  },
  {
    name: 'a change of leases',
    kind: 'lease',
    before: A,
    after: A_LEASED,
    prepare: (folder) => folder.fill(A, `lease ${LEASE} --prefix ${folder.path}`),
  },
  {
    name: 'an import with a live and an expired lease',
    kind: 'import',
    before: {},
    after: { ...A, 'a/0398': 'stale', ...LATE_LOCK },
    prepare: async (folder) => {
      const file = folder.writeFile({ ...A, 'a/0398': `stale@${DEAD_LEASE}`, ...LATE_LOCK });
      return `import ${file} --include-leased`;
    },
  },
  importWithDeletion('an import that has not begun to delete', B),
  importWithDeletion('an import that is deleting', { 'b/0000': '0000' }),
  {
    name: 'an applied comparison',
    kind: 'apply',
    before: A,
    after: { ...A, ...B },
    prepare: async (folder) => {
      await folder.fill(A);
      return (app) => applyAToB(app, folder);
    },
  },
  { name: 'a revert', kind: 'apply', before: {}, after: A, prepare: revert },
  {
    name: 'an undo',
    kind: 'undo',
    before: {},
    after: A,
    prepare: undoOfDeletion,
  },
  {
    name: 'a redo',
    kind: 'undo',
    before: A,
    after: {},
    prepare: async (folder) => `undo ${await folder.complete(await undoOfDeletion(folder))}`,
  },
  {
    name: 'an undo of a revert',
    kind: 'undo',
    before: A,
    after: {},
    prepare: async (folder) => `undo ${await folder.complete(await revert(folder))}`,
  },
];

function importWithDeletion(name: string, entries: Keys): Unfinished {
  const before = { ...A, ...LATE_LOCK };
  return {
    name,
    kind: 'import',
    before,
    after: { ...entries, ...EXCEPTED, ...LATE_LOCK },
    prepare: (folder) => {
      const flags = `--delete --yes --prefix ${folder.path} --except ${folder.path}a/0398`;
      return folder.fill(before, `import ${folder.writeFile(entries)} ${flags}`);
    },
  };
}

async function applyAToB(app: AppProgram, { path }: Folder): Promise<unknown> {
  const clusterId = await lossyClusterId(app);
  const side = (name: string) => ({ clusterId, prefix: Buffer.from(path + name) });
  const kinds = ['left'];
  const selection = { filter: { kinds, text: '' }, isAll: true, folders: [], keys: [] };
  const { promise, resolve, reject } = Promise.withResolvers();
  // The stream stays open, because closing it discards the comparison.
  const applyIfDone = ({ id, isDone }: Reply): boolean => {
    const input = { clusterId, id, to: 'right', kinds, selection };
    if (isDone) resolve(app.follow('compare.apply', input));
    return false;
  };
  app.follow('compare.run', { left: side('a/'), right: side('b/') }, applyIfDone).catch(reject);
  return promise;
}

async function revert(folder: Folder): Promise<string> {
  return `revert ${await folder.fillAndDelete(A)} --yes --prefix ${folder.path}`;
}

async function undoOfDeletion(folder: Folder): Promise<string> {
  const deletion = await folder.fill(A, `delete --yes --prefix ${folder.path}`);
  return `undo ${await folder.complete(deletion)}`;
}

/** The prefix that has the keys of one operation. */
class Folder {
  readonly path: string;
  readonly #home: string;
  readonly #run: RunWriter;

  constructor(path: string, home: string, run: RunWriter) {
    this.path = path;
    this.#home = home;
    this.#run = run;
  }

  get aToB(): string {
    return `--prefix ${this.path}a/ --to ${this.path}b/`;
  }

  /** Puts the keys, and returns `line`. */
  async fill(keys: Keys, line = ''): Promise<string> {
    const entries = Object.entries(keys).map(([key, value]) => [this.path + key, value]);
    await putLossyKeys(Object.fromEntries(entries));
    return line;
  }

  /** Returns the revision of the deletion. */
  async fillAndDelete(keys: Keys): Promise<number> {
    await this.fill(keys);
    return Number(await deleteLossyKeys(this.path));
  }

  /** Returns the path of a file to import. */
  writeFile(keys: Keys): string {
    const lines = Object.entries(keys).map(([key, stored]) => {
      const [value, lease] = stored.split('@');
      return `${JSON.stringify({ key: this.path + key, value, lease })}\n`;
    });
    const file = join(this.#home, 'files', 'unfinished.jsonl');
    writeFileSync(file, lines.join(''));
    return file;
  }

  /** Runs a command to its end, and returns the ID of its operation. */
  async complete(line: string): Promise<string> {
    const output = await this.#run(line);
    const id = /"id":"(b\d+)".*"ended":"done"/.exec(output)?.[1];
    if (id === undefined) throw new Error(`keys ${line} printed: ${output}`);
    return id;
  }
}

/** Each operation is recorded twice: one is resumed, and the other is undone as it is. */
export function folderOf(name: string, use: 'resume' | 'undo'): string {
  return `/${use}/${name.replaceAll(' ', '-')}/`;
}

export async function readFolder(path: string): Promise<Keys> {
  const entries = Object.entries(await readLossyKeys(path));
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(path.length), value]));
}

export function unfinishedDataDir(home: string): string {
  return join(home, 'unfinished');
}

/** Returns the ID of the operation in each folder. */
export function readOperationIds(home: string): Record<string, string> {
  return JSON.parse(readFileSync(idsFile(home), 'utf8'));
}

function idsFile(home: string): string {
  return join(home, 'files', 'unfinished-ids.json');
}

/** The journal then has two transactions with an outcome, and one that was applied without a response. */
const killAtThirdWrite: Fault = (_request, index, child) => {
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await once(child, 'exit');
  };
  return index === 2 ? { after: kill } : undefined;
};

export async function writeUnfinishedOperations(checkout: string, home: string): Promise<void> {
  await post('lease/grant', { ID: LEASE, TTL: 900_000_000 });
  const ids: Record<string, string> = {};
  await throughRelay(checkout, unfinishedDataDir(home), async (run) => {
    for (const { name, kind, prepare } of UNFINISHED) {
      for (const path of [folderOf(name, 'resume'), folderOf(name, 'undo')]) {
        const writer = await prepare(new Folder(path, home, run));
        const output = await run(writer, killAtThirdWrite);
        const [newest = ''] = (await run('operations')).split('\n');
        const operation = JSON.parse(newest);
        if (operation.kind !== kind || !operation.canGoOn) {
          throw new Error(`${name} printed ${output} and left ${newest}`);
        }
        ids[path] = operation.id;
      }
    }
  });
  writeFileSync(idsFile(home), JSON.stringify(ids));
}

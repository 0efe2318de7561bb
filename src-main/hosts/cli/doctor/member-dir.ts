/** Reads the data folder of a stopped etcd member. Every file is opened read-only, and nothing is locked. */
import { type FileHandle, readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import type { CheckedDatabase } from '#base/snapshot-reports.ts';
import { failure } from '#remote/failure.ts';
import { checkDatabaseFile } from '#services/snapshots/check.ts';
import { openFile } from '#services/snapshots/files.ts';
import { decodeSnapFile, type Identity } from './member-dir-records.ts';
import type { Contents, Database } from './member-dir-start.ts';
import { type Assessment, assessMember, assessUnknown } from './member-dir-survivor.ts';
import { SEGMENT_NAME, Wal } from './member-dir-wal.ts';

const NODE_MARKER = 'raftdeck-node.json';

export interface MemberDir extends Assessment {
  path: string;
  /** The state of the database alone. It is `unknown` if the folder could not be examined. */
  state: 'intact' | 'damaged' | 'missing' | 'unknown';
  /** Null if no WAL file is readable, because the database does not record whose it is. */
  identity: Identity | null;
  /** Set if the database is intact. */
  database: CheckedDatabase | null;
  /** The database is locked or was written while it was read, so its member is running. */
  isInUse: boolean;
  /** Set if a file could not be read. */
  error: unknown;
}

/** Accepts a data folder, its folder `member` or `member/snap`, or the database in it. Never rejects. */
export async function examineMemberDir(path: string): Promise<MemberDir> {
  const unexamined = assessUnknown('The folder was not examined completely.');
  const blank = {
    path,
    identity: null,
    database: null,
    isInUse: false,
    error: null,
    ...unexamined,
  };
  let found: MemberDir = { ...blank, state: 'unknown' };
  try {
    const { file, walDir } = await locate(path);
    const { database, isInUse } = await readDatabase(file);
    if (typeof database !== 'string') found = { ...blank, isInUse, database, state: 'intact' };
    // etcd reuses pages while they are read, which looks like damage.
    else if (isInUse) return { ...blank, isInUse, ...stillRunning(path) };
    else found = { ...blank, state: database === 'missing' ? 'missing' : 'damaged' };
    const wal = await readWal(walDir);
    found.identity = wal?.identity ?? null;
    if (isInUse) {
      const text = 'The member is running, so these figures are already out of date.';
      return { ...found, ...assessUnknown(text) };
    }
    const snapshots = await readSnapshots(dirname(file), wal);
    return { ...found, ...assessMember({ wal, database, ...snapshots }) };
  } catch (error) {
    return { ...found, error: explained(error, path) };
  }
}

async function readDatabase(file: string): Promise<{ database: Database; isInUse: boolean }> {
  if (!(await exists(file))) return { database: 'missing', isInUse: false };
  await using handle = await openFile(file);
  const before = await handle.stat();
  const database = before.size === 0 ? 'empty' : await checkDatabaseFile(handle, file);
  const isInUse = (await handle.stat()).mtimeMs !== before.mtimeMs || (await isLocked(handle));
  return { database, isInUse };
}

async function readWal(dir: string): Promise<Wal | null> {
  if (!(await exists(dir))) return null;
  const wal = new Wal();
  for (const name of (await readdir(dir)).sort()) {
    if (SEGMENT_NAME.test(name)) wal.add(name, await readRegularFile(join(dir, name)));
  }
  return wal;
}

/** Reads only the .snap.db files of snapshots that the WAL records, because etcd ignores the others. */
async function readSnapshots(
  dir: string,
  wal: Wal | null,
): Promise<Pick<Contents, 'snapFiles' | 'receivedDatabases'>> {
  const snapFiles: Contents['snapFiles'] = [];
  const receivedDatabases: Contents['receivedDatabases'] = new Map();
  for (const name of (await exists(dir)) ? (await readdir(dir)).sort() : []) {
    const file = join(dir, name);
    const snapshot = name.endsWith('.snap') ? decodeSnapFile(await readRegularFile(file)) : null;
    if (snapshot !== null) snapFiles.push(snapshot);
    const index = Number.parseInt(/^([0-9a-f]{16})\.snap\.db$/.exec(name)?.[1] ?? '', 16);
    if (wal?.snapshots.some((recorded) => recorded.index === index)) {
      receivedDatabases.set(index, (await readDatabase(file)).database);
    }
  }
  return { snapFiles, receivedDatabases };
}

async function readRegularFile(path: string): Promise<Buffer> {
  const file = await openFile(path);
  return file.readFile().finally(() => file.close());
}

function stillRunning(path: string): Pick<MemberDir, 'state' | 'error'> {
  const error = new CodedError('FileUnreadable', `the database in ${path} is in use`, {
    hint: 'examine a running member with `raftdeck doctor --endpoints`',
  });
  return { state: 'unknown', error };
}

/** Returns whether Linux lists etcd's exclusive lock on the file. Trying to take the lock would delay a starting member. */
async function isLocked(file: FileHandle): Promise<boolean> {
  const locks = await readFile('/proc/locks', 'utf8').catch(() => '');
  const { dev, ino } = await file.stat({ bigint: true });
  const major = (dev >> 8n) & 0xfffn;
  const minor = (dev & 0xffn) | ((dev >> 12n) & 0xfff00n);
  const device = [major, minor].map((part) => part.toString(16).padStart(2, '0')).join(':');
  return new RegExp(String.raw`FLOCK +\w+ +WRITE +\S+ ${device}:${ino} `).test(locks);
}

async function locate(path: string): Promise<{ file: string; walDir: string }> {
  const inMember = (dir: string) => ({ file: join(dir, 'snap', 'db'), walDir: join(dir, 'wal') });
  if ((await stat(path)).isFile()) {
    if (basename(path) === 'db') return { file: path, walDir: join(dirname(path), '..', 'wal') };
    throw failure(
      'InvalidArgument',
      `${path} is a file, not a data folder`,
      'read a snapshot with `raftdeck keys list --snapshot`, and a log with --log',
    );
  }
  if (await exists(join(path, NODE_MARKER))) {
    throw failure(
      'Unsupported',
      `${path} belongs to a Raftdeck node, not to etcd`,
      'the node checks its data when it starts; `raftdeck clusters status` shows why it exited',
    );
  }
  const candidates = [
    join(path, 'member'),
    path,
    ...(basename(path) === 'snap' ? [dirname(path)] : []),
  ];
  for (const dir of candidates) {
    if ((await exists(join(dir, 'snap'))) || (await exists(join(dir, 'wal')))) return inMember(dir);
  }
  throw failure(
    'NotFound',
    `${path} has no data of an etcd member`,
    "give the folder of etcd's --data-dir, which contains the folder member, and check that its volume is mounted",
  );
}

/** Rejects if that is unknown, for example for lack of permission. */
async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemErrorCode(error) ?? '')) return false;
    throw error;
  }
}

function explained(error: unknown, path: string): unknown {
  if (error instanceof CodedError) return error;
  const code = systemErrorCode(error);
  const isMissing = code === 'ENOENT';
  // The system's message would name the first file that was probed, which need not exist.
  const message = code === 'EACCES' ? `no permission to read ${path}` : errorMessage(error);
  return new CodedError(isMissing ? 'NotFound' : 'FileUnreadable', message, {
    hint: isMissing ? 'check the path' : 'run the command as the user that runs etcd, or on a copy',
  });
}

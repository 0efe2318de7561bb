// The worker thread that writes each flush in one transaction. It opens the same LMDB files as the main thread, which
// the package allows.
import { parentPort } from 'node:worker_threads';
import { type Database, open, type RootDatabase } from 'lmdb';
import type { TableName } from './types.ts';

/** The options with which the file was opened. The thread must use the same ones. */
export interface FlushFile {
  path: string;
  options: object;
  names: readonly TableName[];
}

/** The first `length` bytes of `carrier` hold rows in the layout of `row-memory.ts`. */
interface Piece {
  carrier: ArrayBuffer;
  length: number;
}

type Flush = readonly { table: TableName; pieces: readonly Piece[] }[];

export type FlushRequest =
  | { kind: 'start' }
  | { kind: 'write'; file: FlushFile; flush: Flush }
  | { kind: 'close'; path: string }
  | { kind: 'closeAll' };

export interface FlushReply {
  id: number;
  /** The buffers that the thread returns for reuse. Otherwise each flush would leave megabytes of garbage. */
  carriers?: ArrayBuffer[];
  error?: { message: string; code: string | undefined };
}

type Table = Database<Buffer, Buffer>;

/** The package's types omit these options of `put`, and the `result` that it has inside a synchronous transaction. */
interface AppendableTable {
  put(key: Buffer, value: Buffer, options: typeof APPEND): { result?: boolean };
}

interface OpenFile {
  root: RootDatabase<Buffer, Buffer>;
  tables: Map<TableName, Table>;
}

const BINARY = { encoding: 'binary', keyEncoding: 'binary' } as const;
/** An appended row leaves the previous page full. Otherwise LMDB splits that page in half. */
const APPEND = { append: true };

const files = new Map<string, OpenFile>();

function fileOf({ path, options, names }: FlushFile): OpenFile {
  return files.getOrInsertComputed(path, () => {
    const root = open<Buffer, Buffer>({ path, ...options });
    const tables = new Map(names.map((name) => [name, root.openDB({ name, ...BINARY })]));
    return { root, tables };
  });
}

/** Takes the table's last key before the piece, and returns its last key afterwards. */
function writePiece(
  table: Table,
  { carrier, length }: Piece,
  lastKey: Buffer | undefined,
): Buffer | undefined {
  const words = new Int32Array(carrier);
  const bytes = Buffer.from(carrier);
  let last = lastKey;
  for (let at = 0; at < length;) {
    const keyLength = words[at >> 2] as number;
    const valueLength = words[(at >> 2) + 1] as number;
    const valueAt = at + 9 + keyLength;
    const key = bytes.subarray(at + 8, valueAt);
    if (valueLength < 0) void table.remove(key);
    else if (last === undefined || key.compare(last) > 0) {
      append(table, key, bytes.subarray(valueAt, valueAt + valueLength));
      last = key;
    } else void table.put(key, bytes.subarray(valueAt, valueAt + valueLength));
    at = (valueAt + Math.max(0, valueLength) + 3) & ~3;
  }
  return last;
}

function append(table: Table, key: Buffer, value: Buffer): void {
  const { result } = (table as unknown as AppendableTable).put(key, value, APPEND);
  if (result === false) throw new Error('an appended row was not after the last one');
}

function write(file: FlushFile, flush: Flush): void {
  const { root, tables } = fileOf(file);
  root.transactionSync(() => {
    for (const { table: name, pieces } of flush) {
      const table = tables.get(name) as Table;
      let lastKey = [...table.getKeys({ reverse: true, limit: 1 })][0];
      for (const piece of pieces) lastKey = writePiece(table, piece, lastKey);
    }
  });
}

async function close(path: string): Promise<void> {
  const file = files.get(path);
  files.delete(path);
  await file?.root.close();
}

/** Returns the buffers to transfer back. */
async function handle(request: FlushRequest): Promise<ArrayBuffer[]> {
  switch (request.kind) {
    case 'start':
      return [];
    case 'write':
      write(request.file, request.flush);
      return request.flush.flatMap(({ pieces }) => pieces.map(({ carrier }) => carrier));
    case 'close':
      await close(request.path);
      return [];
    case 'closeAll':
      for (const path of [...files.keys()]) await close(path);
      return [];
  }
}

const send = (reply: FlushReply) => parentPort?.postMessage(reply, reply.carriers ?? []);

parentPort?.on('message', async (request: FlushRequest & { id: number }) => {
  const { id } = request;
  try {
    send({ id, carriers: await handle(request) });
  } catch (error) {
    const { message = String(error), code } = error as Partial<NodeJS.ErrnoException>;
    send({ id, error: { message, code } });
  }
});

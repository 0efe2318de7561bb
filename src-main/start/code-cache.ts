/*
 * Loads a built program with what V8 compiled of it at an earlier start: a command or a node is then ready in two
 * thirds of the time. Node's own compile cache needs Node 22.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

/** By then a program that goes on has compiled what it needs to start. */
const SAVE_AFTER_MS = 2_000;
const SUM_BYTES = 4;

const modules = new Map<string, { exports: unknown }>();
const unsaved: (() => void)[] = [];

/**
 * Like `require`, for a built CommonJS file and those that it names by their paths. The cache is the folder `cache`
 * beside theirs, which only those can write who could change the program as well.
 * Where it cannot be written, each start compiles anew.
 */
export function loadCached(file: string): unknown {
  const require = createRequire(file);
  // The desktop app's files are in an archive, and signed.
  if (process.versions.electron !== undefined) return require(file);
  let module = modules.get(file);
  if (module === undefined) {
    module = { exports: {} };
    modules.set(file, module);
    const folder = dirname(file);
    const requireCached = (name: string): unknown =>
      name.startsWith('.') ? loadCached(join(folder, name)) : require(name);
    compile(file).runInThisContext()(module.exports, requireCached, module, file, folder);
  }
  return module.exports;
}

function compile(file: string): Script {
  const source = readFileSync(file);
  // It differs with V8's version and flags.
  const tag = cachedDataVersionTag();
  const cache = join(file, '../../cache', `${basename(dirname(file))}-${basename(file)}-${tag}`);
  const cachedData = readCache(cache, source);
  const text = `(function (exports, require, module, __filename, __dirname) {${source}\n})`;
  const script = new Script(text, { filename: file, ...(cachedData && { cachedData }) });
  if (cachedData === undefined || script.cachedDataRejected === true) {
    saveLater(() => {
      // A node on a database sets a flag: what is saved after that fits no start.
      if (cachedDataVersionTag() === tag) writeCache(cache, source, script.createCachedData());
    });
  }
  return script;
}

/** V8 itself compares only the length of the source, and would run damaged code. */
function sumOf(source: Buffer, code: Buffer): Buffer {
  const sum = Buffer.alloc(SUM_BYTES);
  sum.writeUInt32BE(crc32(code, crc32(source)));
  return sum;
}

function readCache(cache: string, source: Buffer): Buffer | undefined {
  try {
    const bytes = readFileSync(cache);
    const code = bytes.subarray(0, -SUM_BYTES);
    return sumOf(source, code).equals(bytes.subarray(-SUM_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(cache: string, source: Buffer, code: Buffer): void {
  const part = `${cache}.${process.pid}`;
  try {
    mkdirSync(dirname(cache), { recursive: true, mode: 0o755 });
    try {
      writeFileSync(part, Buffer.concat([code, sumOf(source, code)]), { mode: 0o644 });
      renameSync(part, cache);
    } finally {
      rmSync(part, { force: true });
    }
  } catch {
    // The program runs without it, only not as soon.
  }
}

function saveLater(save: () => void): void {
  if (unsaved.push(save) > 1) return;
  const saveAll = () => {
    process.off('exit', saveAll);
    for (const one of unsaved.splice(0)) one();
  };
  process.once('exit', saveAll);
  setTimeout(saveAll, SAVE_AFTER_MS).unref();
}

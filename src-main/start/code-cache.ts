/*
 * Loads a built program with V8's code cache from an earlier start, which cuts the startup time of a command or node by
 * a third. Node's built-in compile cache requires Node 22.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

/** By this time a long-running program has compiled its startup code. */
const SAVE_AFTER_MS = 2_000;
const CHECKSUM_BYTES = 4;

const modules = new Map<string, { exports: unknown }>();
const unsaved: (() => void)[] = [];

/**
 * Like `require`, for a built CommonJS file and its relative imports. The cache is in the sibling folder `cache`, which
 * is writable only by users who could also modify the program. If it cannot be written, every start compiles the code.
 */
export function loadCached(file: string): unknown {
  // The desktop app's files are in a signed archive.
  if (process.versions.electron !== undefined) return createRequire(file)(file);
  let module = modules.get(file);
  if (module === undefined) {
    module = { exports: {} };
    modules.set(file, module);
    const folder = dirname(file);
    const requireCached = (name: string): unknown =>
      name.startsWith('.') ? loadCached(join(folder, name)) : createRequire(file)(name);
    compile(file).runInThisContext()(module.exports, requireCached, module, file, folder);
  }
  return module.exports;
}

function compile(file: string): Script {
  const source = readFileSync(file);
  // The tag depends on V8's version and flags.
  const tag = cachedDataVersionTag();
  const cache = join(file, '../../cache', `${basename(dirname(file))}-${basename(file)}-${tag}`);
  const cachedData = readCache(cache, source);
  const text = `(function (exports, require, module, __filename, __dirname) {${source}\n})`;
  const script = new Script(text, { filename: file, ...(cachedData && { cachedData }) });
  if (cachedData === undefined || script.cachedDataRejected === true) {
    saveLater(() => {
      // A node on a database sets a V8 flag, and a cache that is saved afterwards would match no start.
      if (cachedDataVersionTag() === tag) writeCache(cache, source, script.createCachedData());
    });
  }
  return script;
}

/** V8 checks only the length of the source, and would run a corrupted cache. */
function checksumOf(source: Buffer, code: Buffer): Buffer {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32BE(crc32(code, crc32(source)));
  return checksum;
}

function readCache(cache: string, source: Buffer): Buffer | undefined {
  try {
    const bytes = readFileSync(cache);
    const code = bytes.subarray(0, -CHECKSUM_BYTES);
    return checksumOf(source, code).equals(bytes.subarray(-CHECKSUM_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(cache: string, source: Buffer, code: Buffer): void {
  const part = `${cache}.${process.pid}`;
  try {
    mkdirSync(dirname(cache), { recursive: true, mode: 0o755 });
    try {
      writeFileSync(part, Buffer.concat([code, checksumOf(source, code)]), { mode: 0o644 });
      renameSync(part, cache);
    } finally {
      rmSync(part, { force: true });
    }
  } catch {
    // Without a cache the program only starts more slowly.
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

// Bundles the scripts of worker threads, because Node cannot run TypeScript inside node_modules. See src-main/base/worker.ts.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin, type Rolldown } from 'vite';

const SCRIPT_URL = /new URL\('(\.\/[\w-]+\.worker\.ts)', import\.meta\.url\)/;
/** Stands for a bundle until its name is known. Vite would turn Rolldown's own placeholder into a web path. */
const PLACEHOLDER = /emitted-worker:([\w$-]+)/g;
/** This folder is inside the project, so that a script finds the external packages. */
const CACHE = join(import.meta.dirname, '../../node_modules/.cache/workers');

/** Returns whether a module names the script of a worker. */
export const startsWorker = (code: string): boolean => SCRIPT_URL.test(code);

/**
 * Points the URL of a worker's source to its bundle. The bundle's name has a content hash, so a process that outlives
 * an upgrade never starts a worker of another version.
 */
export const workers: Plugin = {
  name: 'workers',
  enforce: 'pre',
  transform: {
    filter: { code: SCRIPT_URL },
    async handler(source, importer) {
      let code = source;
      for (const [expression, path = ''] of source.matchAll(new RegExp(SCRIPT_URL, 'g'))) {
        const id = resolve(dirname(importer), path);
        const url =
          this.environment.mode === 'build'
            ? `'emitted-worker:${this.emitFile({ type: 'chunk', id })}', import.meta.url`
            : JSON.stringify(await bundleIntoCache(id));
        code = code.replace(expression, () => `new URL(${url})`);
      }
      // No line has moved, so the source map stays valid.
      return { code, map: null };
    },
  },
  renderChunk(source, { fileName }) {
    const code = source.replace(PLACEHOLDER, (_, reference: string) =>
      posix.relative(posix.dirname(fileName), this.getFileName(reference)),
    );
    return code === source ? null : { code, map: null };
  },
};

/** Bundles a script for a program that runs from its sources, such as a test. */
async function bundleIntoCache(script: string): Promise<URL> {
  const { output } = (await build({
    configFile: false,
    logLevel: 'error',
    build: {
      ssr: script,
      write: false,
      target: 'node26',
      rolldownOptions: {
        output: { format: 'cjs', codeSplitting: false, entryFileNames: '[name]-[hash].cjs' },
      },
    },
    ssr: { noExternal: true, external: ['lmdb'] },
  })) as Rolldown.RolldownOutput;
  const file = join(CACHE, output[0].fileName);
  // Another test run may be reading the file, so it is replaced atomically.
  const part = `${file}.${process.pid}`;
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(part, output[0].code);
  renameSync(part, file);
  return pathToFileURL(file);
}

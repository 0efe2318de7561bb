/*
 * Bundles one of three programs, chosen by --mode, into a few files, so that it does not load hundreds at startup. The
 * bundles have the same folder depth as the sources that locate the node by a relative path. Packages that load
 * binaries or worker threads by file name stay external.
 */
import { readFileSync } from 'node:fs';
import { defineConfig, type Plugin, transformWithOxc, type UserConfig } from 'vite';
import { sharedChunks } from './shared-chunks.ts';
import { workers } from './workers.ts';

const PRELOAD = 'src-main/hosts/electron/preload.cts';

/** The preload script is CommonJS and has no imports, so only its types are stripped. */
const preload: Plugin = {
  name: 'preload',
  async generateBundle() {
    const { code } = await transformWithOxc(readFileSync(PRELOAD, 'utf8'), PRELOAD, { lang: 'ts' });
    this.emitFile({ type: 'asset', fileName: 'preload.cjs', source: code });
  },
};

/** Node loads CommonJS faster than ES modules. */
const commonJs: Plugin = {
  name: 'common-js',
  outputOptions: (given) => ({ ...given, format: 'cjs', strict: true, dynamicImportInCjs: false }),
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: 'package.json', source: '{ "type": "commonjs" }\n' });
  },
};

/** `raftdeck node` runs the built node, and needs no copy of it. */
const builtNode: Plugin = {
  name: 'built-node',
  enforce: 'pre',
  resolveId: (id) =>
    id === '#node/main.ts' ? { id: '../node/node.js', external: true } : undefined,
};

/** The declarations of `raftdeck/testing` are written by hand, and the implementation is checked against them. */
const testingTypes: Plugin = {
  name: 'testing-types',
  generateBundle() {
    const source = readFileSync('src-main/hosts/testing/api.d.ts', 'utf8');
    this.emitFile({ type: 'asset', fileName: 'testing.d.ts', source });
  },
};

/**
 * grpc-js passes every address to `net.isIPv6`, and compiling its regular expression takes a twentieth of `keys get`.
 * An address without a colon needs no such check.
 */
const quickAddresses: Plugin = {
  name: 'quick-addresses',
  transform: {
    filter: { id: /grpc-js.+(subchannel-address|load-balancer-pick-first)\.js$/ },
    handler(source) {
      const check = /\(0, net_1\.isIPv6\)\(([\w[\]]+\.host)\)/g;
      const code = source.replace(check, "($1.includes(':') && $&)");
      if (code === source) this.error('grpc-js has changed: update or remove this plugin');
      // No line has moved, so the source map stays valid.
      return { code, map: null };
    },
  },
};

const PROGRAMS: Record<string, { plugins: Plugin[]; input: Record<string, string> }> = {
  node: {
    plugins: [commonJs],
    input: { main: 'src-main/start/node.ts', node: 'src-main/node/main.ts' },
  },
  cli: {
    plugins: [commonJs, builtNode, quickAddresses, testingTypes, sharedChunks],
    input: {
      cli: 'src-main/hosts/cli/main.ts',
      testing: 'src-main/hosts/testing/index.ts',
      'compile-cache': 'src-main/start/compile-cache.ts',
    },
  },
  // An ES module, because Electron waits for the top-level await of its entry point.
  app: {
    plugins: [preload],
    input: { window: 'src-main/hosts/electron/main.ts' },
  },
};

/** Shortens the code, but keeps function names and line breaks, so that stack traces are readable without source maps. */
const READABLE_MINIFY = {
  compress: { target: 'node26', keepNames: { function: true, class: true } },
  mangle: { toplevel: false, keepNames: true },
  codegen: { removeWhitespace: false },
};

export default defineConfig(({ mode }): UserConfig => {
  const program = PROGRAMS[mode];
  if (program === undefined) throw new Error(`--mode is one of ${Object.keys(PROGRAMS)}`);
  return {
    publicDir: false,
    plugins: [workers, ...program.plugins],
    build: {
      ssr: true,
      outDir: `dist/main/${mode}`,
      target: 'node26',
      minify: false,
      sourcemap: true,
      rolldownOptions: {
        input: program.input,
        // Omits the comment with each module's path, which the source maps have too.
        experimental: { attachDebugInfo: 'none' },
        checks: { pluginTimings: false },
        output: {
          entryFileNames: '[name].js',
          chunkFileNames: '[name]-[hash].js',
          comments: false,
          // The node stays as it was written and profiled.
          ...(mode !== 'node' && { minify: READABLE_MINIFY }),
        },
      },
      license: { fileName: '.vite/licenses.json' },
    },
    ssr: { noExternal: true, external: ['electron', 'lmdb', 'pino'] },
  };
});

import { defineConfig } from 'vite';

/**
 * The node as one file: it reads two hundred modules less at its start, which is most of the time that a cluster takes to
 * its first leader. What few nodes need stands beside it: a database, YAML, tokens that are signed.
 */
export default defineConfig({
  publicDir: false,
  build: {
    ssr: 'src-main/node/main.ts',
    outDir: 'dist/main/node',
    target: 'node20',
    minify: false,
    sourcemap: true,
    rolldownOptions: { output: { chunkFileNames: '[name]-[hash].js', comments: false } },
  },
  ssr: { noExternal: true, external: ['lmdb', 'pino'] },
});

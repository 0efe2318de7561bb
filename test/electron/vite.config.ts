import { defineConfig } from 'vite';

/** Builds the Electron stand-in: its main process, and the script that it injects before a page's own. */
export default defineConfig({
  publicDir: false,
  builder: {},
  environments: {
    client: {
      build: {
        outDir: 'dist/electron',
        minify: false,
        rolldownOptions: {
          input: 'test/electron/page/main.ts',
          output: { format: 'iife', entryFileNames: 'page.js' },
        },
      },
    },
    ssr: {
      build: {
        ssr: 'test/electron/main.ts',
        outDir: 'dist/electron',
        emptyOutDir: false,
        target: 'node26',
        minify: false,
        sourcemap: true,
      },
    },
  },
});

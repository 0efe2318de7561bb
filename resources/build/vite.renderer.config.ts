import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';
import { manual } from './manual.ts';

/**
 * These modules and their imports are one chunk. By default, every part that they share with a view would be a file of
 * its own, and the window would wait for about 60 requests.
 */
const START_MODULES = /src-renderer[\\/](app[\\/]main\.ts|views[\\/]overview[\\/]index\.svelte)$/;

// Relative base: the same bundle is served by the browser host and loaded by Electron's own protocol.
export default defineConfig({
  root: 'src-renderer',
  base: './',
  plugins: [svelte({ configFile: 'svelte.config.js' }), manual],
  build: {
    outDir: '../dist/renderer',
    emptyOutDir: true,
    target: 'es2022',
    sourcemap: true,
    license: { fileName: '.vite/licenses.json' },
    // The security policy allows fonts only from files, so small ones must not be inlined as data: URLs.
    assetsInlineLimit: 0,
    // The size that matters is that of the start chunk, which is large on purpose.
    chunkSizeWarningLimit: 1_200,
    rolldownOptions: {
      checks: { pluginTimings: false },
      output: { codeSplitting: { groups: [{ name: 'start', test: START_MODULES }] } },
    },
  },
});

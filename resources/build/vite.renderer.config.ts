import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';
import { manual } from './manual.ts';

/** The shell and its usual first view. */
const START_MODULES =
  /src-renderer[\\/](app[\\/]mount-app\.ts|views[\\/]overview[\\/]index\.svelte)$/;

/**
 * Each group is one chunk, and takes what the groups before it have left. By default, every module that two views share
 * would be a file of its own, and the window would wait for about 60 requests.
 */
const CHUNKS = [
  { name: 'entry', tags: ['$initial' as const], priority: 3 },
  { name: 'start', test: START_MODULES, priority: 2 },
  { name: 'shared', test: /src-(renderer|main)[\\/]/, minShareCount: 2, priority: 1 },
];

// Relative base: the same bundle is served by the browser host and loaded by Electron's own protocol.
export default defineConfig({
  root: 'src-renderer',
  base: './',
  plugins: [svelte({ configFile: 'svelte.config.js' }), manual],
  build: {
    outDir: '../dist/renderer',
    emptyOutDir: true,
    target: 'es2026',
    sourcemap: true,
    license: { fileName: '.vite/licenses.json' },
    // The security policy allows fonts only from files, so small ones must not be inlined as data: URLs.
    assetsInlineLimit: 0,
    // The size that matters is that of the start chunk, which is large on purpose.
    chunkSizeWarningLimit: 1_200,
    rolldownOptions: {
      checks: { pluginTimings: false },
      output: { codeSplitting: { groups: CHUNKS } },
    },
  },
});

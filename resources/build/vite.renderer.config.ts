import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';

// Relative base: the same bundle is served by the browser host and loaded by Electron's own protocol.
export default defineConfig({
  root: 'src-renderer',
  base: './',
  plugins: [svelte({ configFile: 'svelte.config.js' })],
  build: {
    outDir: '../dist/renderer',
    emptyOutDir: true,
    target: 'es2022',
    sourcemap: true,
    license: { fileName: '.vite/licenses.json' },
    // The security policy allows fonts only from files, so small ones must not be inlined as data: URLs.
    assetsInlineLimit: 0,
    rolldownOptions: { checks: { pluginTimings: false } },
  },
});

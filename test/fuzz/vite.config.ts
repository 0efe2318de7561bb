import { defineConfig } from 'vite';

/** Bundles the script into one file for Node. Packages stay external. */
export default defineConfig({
  build: {
    ssr: 'test/fuzz/main.ts',
    outDir: 'dist/fuzz',
    target: 'node20',
    minify: false,
    sourcemap: true,
  },
});

import { defineConfig } from 'vite';

/** Bundles the script into one file for Node. Packages stay external. */
export default defineConfig({
  build: {
    ssr: 'test/robustness/history/main.ts',
    outDir: 'dist/robustness',
    target: 'node20',
    minify: false,
    sourcemap: true,
  },
});

import { defineConfig } from 'vite';
import { workers } from '../../resources/build/workers.ts';

/** Bundles the script for Node. Packages stay external. */
export default defineConfig({
  plugins: [workers],
  build: {
    ssr: 'test/fuzz/main.ts',
    outDir: 'dist/fuzz',
    target: 'node26',
    minify: false,
    sourcemap: true,
  },
});

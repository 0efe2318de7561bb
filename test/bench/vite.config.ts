import { defineConfig } from 'vite';
import { workers } from '../../resources/build/workers.ts';

/** Builds the benchmark, its load generator and its null server for Node. Packages stay external. */
export default defineConfig({
  plugins: [workers],
  build: {
    ssr: true,
    outDir: 'dist/bench',
    target: 'node26',
    minify: false,
    sourcemap: true,
    rolldownOptions: {
      input: {
        main: 'test/bench/main.ts',
        loader: 'test/bench/loader.ts',
        'null-server': 'test/bench/null-server.ts',
      },
      // Child processes are loaded from files next to the module that starts them.
      output: { entryFileNames: '[name].js', chunkFileNames: '[name]-[hash].js' },
    },
  },
  ssr: { noExternal: ['@bufbuild/protobuf'] },
});

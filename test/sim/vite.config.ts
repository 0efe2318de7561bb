import { defineConfig } from 'vite';
import { workers } from '../../resources/build/workers.ts';
import { editSources } from './planted/plugin.ts';
import { SMALL_LIMITS } from './small-limits.ts';

/** Bundles the simulator for Node, with packages kept external. */
export default defineConfig({
  plugins: [workers, editSources('small limits', SMALL_LIMITS, process.cwd())],
  build: {
    ssr: 'test/sim/main.ts',
    outDir: 'dist/sim',
    target: 'node26',
    minify: false,
    sourcemap: true,
  },
});

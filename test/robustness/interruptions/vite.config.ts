import { defineConfig, mergeConfig } from 'vite';
import history from '../history/vite.config.ts';

export default mergeConfig(
  history,
  defineConfig({
    build: {
      ssr: 'test/robustness/interruptions/main.ts',
      outDir: 'dist/interruptions',
      // Inside the bundle, this script would take itself for the program that was started.
      rolldownOptions: { external: ['#test/support/etcd-versions.ts'] },
    },
  }),
);

import { fileURLToPath } from 'node:url';

/** The built node, for its helper modes. This source file and the bundles are all three folders below the package root. */
export const NODE_ENTRY: string = fileURLToPath(
  new URL('../../../dist/main/node/main.js', import.meta.url),
);

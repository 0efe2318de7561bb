import type { Script } from '../script.ts';
import { ACCESS } from './access.ts';
import { CHANGES } from './changes.ts';
import { CLUSTERS } from './clusters.ts';
import { CONNECTIONS } from './connections.ts';
import { FILES } from './files.ts';
import { KEYS } from './keys.ts';
import { KUBERNETES } from './kubernetes.ts';
import { NODE_FLAGS } from './node-flags.ts';
import { SETUP } from './setup.ts';
import { TESTING } from './testing.ts';
import { URLS } from './urls.ts';

export const SCRIPTS: Record<string, Script> = {
  ...KEYS,
  ...CHANGES,
  ...FILES,
  ...ACCESS,
  ...CONNECTIONS,
  ...KUBERNETES,
  ...CLUSTERS,
  ...SETUP,
  ...TESTING,
  ...NODE_FLAGS,
  ...URLS,
};

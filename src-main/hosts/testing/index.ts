/** The entry point of `raftdeck/testing`. */
import type * as Api from './api.d.ts';
import { TemporaryCluster } from './cluster.ts';

export const startCluster: typeof Api.startCluster = (options) => TemporaryCluster.start(options);

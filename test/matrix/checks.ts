import type { Scene } from './scene.ts';
import type { TopologyName } from './topologies.ts';

/** A behavior that the app must have with any cluster. */
export interface Check {
  title: string;
  /** The setups to run in. Default: all. */
  only?: readonly TopologyName[];
  except?: readonly TopologyName[];
  run(scene: Scene): Promise<void>;
}

export function isFor({ only, except }: Check, topology: TopologyName): boolean {
  return (only?.includes(topology) ?? true) && !except?.includes(topology);
}

import type { Scene } from './scene.ts';
import type { WayName } from './ways.ts';

/** A behavior that the app must have with any cluster. */
export interface Check {
  title: string;
  /** The setups to run in. Default: all. */
  only?: readonly WayName[];
  except?: readonly WayName[];
  run(scene: Scene): Promise<void>;
}

export function isFor({ only, except }: Check, way: WayName): boolean {
  return (only?.includes(way) ?? true) && !except?.includes(way);
}

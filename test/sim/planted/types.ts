/** A textual change to a product source file. `find` must occur exactly once. */
export interface Edit {
  /** Path from the root of the project. */
  file: string;
  find: string;
  replace: string;
}

/** A bug that is planted in the simulator's bundle, to test whether the simulator detects it. */
export interface PlantedBug {
  /** In kebab case. */
  name: string;
  /** One sentence on what it breaks, with the historical bug that it is modelled on, if any. */
  breaks: string;
  /** The simulator's property names. The first violation must be one of them. */
  violates: readonly string[];
  /** Why no seed detects the bug, if it is known to be missed. */
  missed?: string;
  /** The number of events in the safety phase, if the default is not enough. */
  steps?: number;
  edits: readonly Edit[];
}

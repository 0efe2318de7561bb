/** Installs a package of conda-forge in this folder of the cache, and returns the folder of its executables. */
export function installFromConda(folder: string, spec: string): Promise<string>;

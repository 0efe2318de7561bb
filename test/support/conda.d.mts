/** Returns the path of a program already installed in this folder, or undefined. */
export function condaProgram(folder: string, program: string): string | undefined;
/** Like `condaProgram`, but first installs a missing package if micromamba is available. */
export function ensureCondaProgram(
  folder: string,
  program: string,
  packageName: string,
): string | undefined;

// The Node versions that the tests run on, and conda-forge's builds of them.
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root } from './commands.mjs';
import { installFromConda } from './programs/install.mjs';
import { inCache } from './programs/paths.mjs';

/** The major version that the README recommends. Version managers and the workflows read the same file. */
export const RECOMMENDED_NODE = Number(readFileSync(join(root, '.nvmrc'), 'utf8'));

export async function environmentOfNode(major) {
  const folder = `node-${major}`;
  const bin = inCache(folder, 'bin');
  try {
    await installFromConda(folder, `nodejs=${major}`);
  } catch (error) {
    const cause = (error.stderr || error.message).trim();
    throw new Error(`micromamba cannot download Node ${major} from conda-forge: ${cause}`);
  }
  if (!existsSync(join(bin, 'node'))) throw new Error(`Node ${major} is not in ${bin}`);
  return { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}` };
}

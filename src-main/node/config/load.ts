import type { Logger } from '#base/logger.ts';
import { type NodeConfig, parseNodeFlags } from '../config.ts';
import { configFileOf } from './settings.ts';

/**
 * Reads the configuration from the file of --config-file, or else from the flags and variables. Returns undefined after
 * printing the help or the version. Throws ConfigError.
 */
export async function loadConfig(
  args: string[],
  env: NodeJS.ProcessEnv,
): Promise<NodeConfig | undefined> {
  const file = configFileOf(args, env);
  if (file === undefined) return parseNodeFlags(args, env);
  // Imported lazily, because few nodes need the YAML library and it slows down startup.
  const { settingsInFile } = await import('./config-file.ts');
  return parseNodeFlags([], {}, settingsInFile(file));
}

/** Logs the settings that have no effect. Their values are omitted, because they may be secrets of other programs. */
export function warnOfIgnored({ idleFlags, unrecognized }: NodeConfig, logger: Logger): void {
  for (const [flag, reason] of Object.entries(idleFlags)) {
    logger.warn('this flag has no effect', { flag, reason });
  }
  for (const { kind, name, hint } of unrecognized)
    logger.warn(`unrecognized ${kind}`, { name, hint });
}

/** Checks a user's flags on a trial node, so that one attempt names every flag that cannot be used. */
import { errorMessage } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { flagName } from '#common/clusters/node-flags.ts';
import { allRefusals, setupMessage } from '#messages/setup.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { supervisorError } from '#supervisor/errors.ts';
import { type CurrentSettings, droppedFlags, readFlags } from '#supervisor/setup.ts';
import { failure } from '../../shared/errors.ts';
import { type TrialSettings, type TrialSite, withTrialNode } from './trial-node.ts';

/** Both engines log an invalid or ignored flag as a warning. */
const HIDES_WARNINGS = /^--log-level=(error|panic|fatal)$/;
/** etcd writes a flag with one dash or two. */
const FLAG_IN_TEXT = /(?<![\w-])--?[a-z](?:[\w.-]*\w)?/gi;
/** The flag that a node suggests for a misspelled one has not been checked yet. */
const SUGGESTION = /Did you mean \S+\?/g;

type FlagSettings = Omit<TrialSettings, 'restoreFrom'>;
/** The reason for each flag that has no effect. */
type Ignored = Record<string, string>;

/**
 * Throws DefinitionInvalid if a local cluster does not allow one of the flags. The error also has the engine's reasons
 * against the remaining ones. `current` are the settings without these flags.
 */
export async function requireAllowedFlags(
  site: TrialSite,
  current: FlagSettings & CurrentSettings,
  typed: readonly string[] = [],
): Promise<void> {
  const { settings, refusals } = readFlags(typed, current);
  if (refusals.length === 0) return;
  const { rejection } = await tryUntilAccepted(site, { ...current, ...settings });
  const message = allRefusals(rejection === undefined ? refusals : [...refusals, rejection]);
  throw supervisorError('DefinitionInvalid', message);
}

/**
 * Returns the flags that have no effect. `typed` are the flags as the user gave them, and `settings` are their result,
 * or undefined if that has already been tried. Throws InvalidArgument if the node cannot start.
 */
export async function tryFlags(
  site: TrialSite,
  settings: FlagSettings | undefined,
  typed: readonly string[] | undefined,
): Promise<Ignored | undefined> {
  const trial = settings && (await tryUntilAccepted(site, settings));
  if (trial?.rejection !== undefined) throw failure('InvalidArgument', trial.rejection);
  const ignored = { ...droppedFlags(typed), ...trial?.ignored };
  return Object.keys(ignored).length === 0 ? undefined : ignored;
}

/** A node exits at its first bad flag, so it is started again without the flags that its error names. */
async function tryUntilAccepted(
  site: TrialSite,
  settings: FlagSettings,
): Promise<{ ignored?: Ignored | undefined; rejection?: Text }> {
  const causes: string[] = [];
  let flags = settings.flags ?? [];
  for (let hasDropped = true; hasDropped;) {
    try {
      const ignored = await startWith(site, { ...settings, flags });
      if (causes.length === 0) return { ignored };
      break;
    } catch (error) {
      site.signal.throwIfAborted();
      const cause = errorMessage(error);
      causes.push(cause);
      const named = (cause.replace(SUGGESTION, '').match(FLAG_IN_TEXT) ?? []).map(flagName);
      const rest = flags.filter((flag) => !named.includes(flagName(flag)));
      hasDropped = rest.length < flags.length;
      flags = rest;
    }
  }
  const cause = causes.reduce((text, next) => `${text}${/[.?]$/.test(text) ? '' : '.'} ${next}`);
  return { rejection: setupMessage('flagsRejected', { cause }) };
}

async function startWith(
  site: TrialSite,
  { engine, timing, flags = [], autoCompaction }: FlagSettings,
): Promise<Ignored | undefined> {
  if (flags.length === 0 && !autoCompaction) return undefined;
  // A trial must not join the database, so a bundled node checks the flags of that engine.
  const settings = {
    flags: flags.filter((flag) => !HIDES_WARNINGS.test(flag)),
    autoCompaction: autoCompaction ?? null,
    ...(timing && { timing }),
    ...(engine?.kind === 'binary' && { engine }),
  };
  return withTrialNode(site, settings, ignoredFlags);
}

async function ignoredFlags(supervisor: ClusterSupervisor): Promise<Ignored | undefined> {
  const log = supervisor.logs('n1');
  await log.poll();
  const warnings = log.query().filter(({ message }) => message === 'this flag has no effect');
  if (warnings.length === 0) return undefined;
  return Object.fromEntries(warnings.map(({ fields }) => [fields.flag, String(fields.reason)]));
}

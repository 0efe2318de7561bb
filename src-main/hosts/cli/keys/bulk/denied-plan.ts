/** Reports a plan that the user's role does not permit. */
import type { RoleVerdict } from '#contract/users/users.ts';
import { CallError } from '#hosts/control/client.ts';
import { asText } from '#services/keys/files/as-text.ts';
import type { Output } from '../../output/output.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import { countKeys } from './operation.ts';

/** Throws the error that the run would end with, so that the user is not asked to confirm it first. */
export function requirePermitted({ denial }: RoleVerdict): void {
  if (denial !== undefined) throw new CallError(denial.error);
}

/** Lists the forbidden keys after a dry run. A reviewer then gets a warning, and any other user the error. */
export function reportDenial(verdict: RoleVerdict, escaping: EscapeOptions, output: Output): void {
  const { forbidden, denial } = verdict;
  if (forbidden !== undefined) {
    const { count, keys } = forbidden;
    const lines = keys.map((key) => `  ${formatBytes(key, escaping)}\n`);
    if (count > keys.length) lines.push(`  … and ${count - keys.length} more\n`);
    output.err(`Forbidden for this user: ${countKeys(count)}\n${lines.join('')}`);
  }
  if (denial?.isReviewer)
    output.err('Warning: this user has no write permission, and cannot run this plan.\n');
  else requirePermitted(verdict);
}

/** Returns the field for --json, or none if no key is forbidden. */
export function forbiddenJson({ forbidden }: RoleVerdict): object {
  if (forbidden === undefined) return {};
  const keys = forbidden.keys.map((key) => asText('key', key));
  return { forbidden: { count: forbidden.count, keys } };
}

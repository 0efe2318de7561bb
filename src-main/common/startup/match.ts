/** Applies the rules to the entries of a log. */

import type { CauseId, Symptom } from '#contract/startup/verdict.ts';
import { listCompletions } from './cut-lines.ts';
import type { Entry } from './entry.ts';
import { RULES, SYMPTOMS } from './rules/index.ts';
import type { Rule } from './rules/rule.ts';
import { READY } from './starts.ts';

export interface Match {
  id: CauseId;
  entry: Entry;
}

/** The message is about a connection with another member, and not with a client. */
export const FROM_PEER =
  /prober|health check for peer|peer endpoint|peer ?URL|cluster response|mismatch/;

/**
 * A member gets this ID from the default peer URL and cluster token. If its own database does not list it, that
 * database is from another cluster: etcdctl before 3.5 leaves the old members in a snapshot that it restores.
 */
const DEFAULT_ID_UNKNOWN =
  /"local-member-id\\?": ?\\?"(8e9e05c52164694d)\\?", ?\\?"unknown-remote-peer-id\\?": ?\\?"\1/;

export function findSymptom(entries: Entry[]): Symptom | undefined {
  return SYMPTOMS.find(({ pattern }) => entries.some(({ message }) => pattern.test(message)))?.id;
}

export function isReadyLine({ message }: Entry): boolean {
  return READY.test(message);
}

/** Returns the entries after the last one that passes the test, or all of them. */
export function after(entries: Entry[], test: (entry: Entry) => boolean): Entry[] {
  return entries.slice(entries.findLastIndex(test) + 1);
}

/** A judgement needs the rule of an entry several times, and matching is its most expensive part. */
const knownRules = new WeakMap<Entry, Rule | undefined>();

export function ruleOf(entry: Entry): Rule | undefined {
  return knownRules.getOrInsertComputed(
    entry,
    () => findRuleOfCutLine(entry) ?? findRule(spellOutFields(entry)),
  );
}

function findRule(message: string): Rule | undefined {
  return RULES.find(({ pattern }) => pattern.test(message));
}

/** Returns a rule only if all the ways to complete the message have the same one. */
function findRuleOfCutLine({ message, text }: Entry): Rule | undefined {
  if (text.endsWith('}')) return undefined;
  const [first, ...others] = listCompletions(message).map(findRule);
  return others.every((other) => other === first) ? first : undefined;
}

/** Returns the message, with the few fields of zap that change its meaning. */
export function spellOutFields({ message, text }: Entry): string {
  const isDisarmed = /alarm (?:\w+ )?disarmed/.test(message);
  const hasAlarm = isDisarmed || /^alarm raised|due to an alarm$/.test(message);
  const [alarm] = (hasAlarm && /NOSPACE|CORRUPT/.exec(text)) || [];
  if (alarm !== undefined) return isDisarmed ? `disarmed ${alarm}` : `alarm ${alarm} raised`;
  if (message.startsWith('failed to update; member unknown') && DEFAULT_ID_UNKNOWN.test(text)) {
    return 'the default member ID is unknown';
  }
  if (message === 'apply request took too long' && /"prefix\\?": ?\\?"\\?"/.test(text)) {
    return 'a write took too long';
  }
  const isInactive = message.startsWith('dropped ') && /"remote-peer-active\\?": ?false/.test(text);
  return isInactive ? 'dropped a message to an inactive peer' : message;
}

export function matchOf(entry: Entry): Match | undefined {
  const rule = ruleOf(entry);
  return rule && { id: rule.id, entry };
}

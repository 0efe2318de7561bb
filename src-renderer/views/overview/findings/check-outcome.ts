import type { Message } from '#base/message.ts';
import type { Check, CheckId } from '#contract/diagnosis/findings.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';

/** In the order of the list of checks. A `partial` check passed wherever it could run, but has gaps. */
export const OUTCOMES = ['failed', 'skipped', 'partial', 'passed'] as const;

export type Outcome = (typeof OUTCOMES)[number];

export function outcomeOf({ result, gaps }: Check): Outcome {
  return result === 'passed' && gaps.length > 0 ? 'partial' : result;
}

export function checkName(id: CheckId): Message {
  return diagnosisMessage(`check.${id}`);
}

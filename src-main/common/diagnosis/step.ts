/** Builds one step of a plan. */
import { Message } from '#base/message.ts';
import type { Phrase } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { planMessage } from '#messages/plan.ts';

export type StepParts = Partial<Omit<Step, 'id' | 'text' | 'warning'>> & {
  /** Members restart one at a time, so the cluster is interrupted only if the others have no quorum. */
  isRolling?: true;
};

/** The warning is derived here, so that no step can interrupt the service or lose data without saying so. */
export function step(id: string, text: Message, parts: StepParts = {}): Step {
  const { members = [], findings = [], action = null, command = null } = parts;
  const { interrupts = null, loses = null } = parts;
  const interruption =
    interrupts && planMessage(`interrupts.${parts.isRolling ? 'rolling' : interrupts}`);
  const warning =
    interruption && loses
      ? planMessage(`alsoLoses.${loses}`, { interruption })
      : (interruption ?? (loses && planMessage(`loses.${loses}`)));
  return {
    id,
    text: phrase(text),
    members,
    findings,
    interrupts,
    loses,
    warning: warning && phrase(warning),
    ...(parts.isFallback && { isFallback: true }),
    action,
    command,
  };
}

/** Joins sentences into one message, each of which is translated. */
export function joinMessages(first: Message, ...rest: readonly Message[]): Message {
  return rest.reduce((all, second) => planMessage('sentences', { first: all, second }), first);
}

/** Turns a phrase back into a message, so that it can be a parameter of another. */
export function toMessage({ text, ref }: Phrase): Message {
  return Object.assign(new Message(ref.id, ''), { text, ref });
}

export function phrase({ text, ref }: Message): Phrase {
  return { text, ref };
}

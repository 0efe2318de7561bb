import type { Message } from '#base/message.ts';
import { kubernetesCodecMessage } from '#messages/kubernetes-codec.ts';

/** A reason why an object is only partly decoded. */
export interface Problem {
  reason: 'unknownKind' | 'unknownField' | 'damaged';
  /** The place in the object, such as `spec.containers.(unknown field 42)`. For `unknownKind`, the version and kind. */
  path: string;
}

export function describeProblem({ reason, path }: Problem): Message {
  return kubernetesCodecMessage(reason, { path });
}

// The names under which an object shows what could not be decoded. No Kubernetes field starts with a parenthesis.
export const unknownFieldName = (number: number): string => `(unknown field ${number})`;
export const damagedFieldName = (number: number): string => `(damaged field ${number})`;
export const DAMAGED_BYTES = '(damaged bytes)';

export function isUndecodedName(name: string): boolean {
  return /^\((unknown|damaged) /.test(name);
}

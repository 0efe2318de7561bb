/** Calls for SSH tunnels: known hosts, and the prompts of ssh. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { none } from '../fields.ts';

export const SSH_CALLS = {
  /** Lists the hosts in ~/.ssh/config. */
  'ssh.hosts': {
    input: none,
    output: gives<string[]>(),
    effect: 'app',
  },
  /** Responds to a prompt. null cancels the login. */
  'ssh.answer': {
    input: z.object({ id: z.string().max(64), text: z.string().max(4_096).nullable() }).strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const SSH_STREAMS = {
  /** Sends the pending prompts immediately and after every change. */
  'ssh.questions': {
    input: none,
    output: gives<SshQuestion[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface SshQuestion {
  id: string;
  /** The SSH host that is being connected to. */
  host: string;
  /** The prompt as ssh printed it. */
  text: string;
  /** The response is a password, passphrase or one-time code. */
  isSecret: boolean;
}

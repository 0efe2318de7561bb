/** The steps of a repair plan. */
import type { CheckId, FindingAction, Phrase } from './terms.ts';

/** One thing to do. A plan is a list of steps, to be followed in order. */
export interface Step {
  /** A stable name for scripts and tests, such as `save-snapshots`. It can occur several times in a plan. */
  id: string;
  /** Complete sentences. They can be followed without the command. */
  text: Phrase;
  /** The members that the step is about; empty for the cluster. */
  members: string[];
  /** The findings that the step serves; empty if the plan does not come from a diagnosis. */
  findings: CheckId[];
  /** Whose requests can fail or wait during the step: those to its members, or all of them. */
  interrupts: 'member' | 'cluster' | null;
  /** What the step discards permanently: old revisions, or writes that were acknowledged. */
  loses: 'history' | 'writes' | null;
  /** States `interrupts` and `loses` in sentences. It is null exactly if both are null. */
  warning: Phrase | null;
  /** Set for a step that applies only if the steps before it fail, as its text says. It never has a command. */
  isFallback?: true;
  /** What the app can do instead of the command. An action on a member applies to each of `members`. */
  action: FindingAction | null;
  /** null for a step on a member's host, and for one that needs a decision. */
  command: StepCommand | null;
}

/** A Raftdeck command. Only the client knows how to start Raftdeck and how it reached the cluster. */
export interface StepCommand {
  /** The arguments after the program, such as `storage reclaim`. */
  args: string[];
  /**
   * - read, write: the command connects with the user's credentials. A write may need a confirmation.
   * - process: it controls local nodes, and takes no credentials.
   */
  access: 'read' | 'write' | 'process';
  /** The command logs in as this user instead of the connection's. */
  user?: string;
}

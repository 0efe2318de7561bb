import type { CauseId } from '#contract/startup/verdict.ts';
import type { Lab, Member, Series } from './lab.ts';

export interface Failure {
  /** Null if the log does not show the cause. */
  cause: CauseId | null;
  /** The series in which it can happen. Default: all. */
  only?: Series[];
  /** False if this machine lacks a program or a permission for it. */
  isPossible?: boolean;
  provoke: (lab: Lab) => Promise<Member>;
}

/** A member reports the state of its peers every five seconds. */
export const PEER_REPORT = /prober detected unhealthy status|health check for peer/;

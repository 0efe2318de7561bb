import type {
  EndpointProblem,
  EndpointTest,
} from '../../../src-main/contract/clusters/profiles.ts';

/** The way to the first key, in order. */
export const STEPS = ['own', 'way', 'reach', 'speak', 'login', 'cluster'] as const;
export type Step = (typeof STEPS)[number];

const STEP_OF: Readonly<Record<EndpointProblem, Step>> = {
  access: 'own',
  way: 'way',
  dns: 'reach',
  refused: 'reach',
  unreachable: 'reach',
  timeout: 'reach',
  tlsExpected: 'speak',
  plainExpected: 'speak',
  tlsFailed: 'speak',
  untrusted: 'speak',
  wrongName: 'speak',
  expired: 'speak',
  notYetValid: 'speak',
  certificateDemanded: 'speak',
  certificateRefused: 'speak',
  notEtcd: 'speak',
  version: 'speak',
  other: 'speak',
  authRequired: 'login',
  authFailed: 'login',
  authOff: 'login',
  certificateUser: 'login',
  mixedClusters: 'cluster',
};

export type StepState = 'done' | 'failed' | 'untried';

/** null: it got to the end. */
export function failedStep({ ok, problem }: EndpointTest): Step | null {
  return ok || problem === null ? null : STEP_OF[problem];
}

/** The one that got farthest: what stops it is what is to be mended next. */
export function farthest(tests: readonly EndpointTest[]): EndpointTest | undefined {
  const distance = (test: EndpointTest) => {
    const step = failedStep(test);
    return step === null ? STEPS.length : STEPS.indexOf(step);
  };
  return [...tests].sort((a, b) => distance(b) - distance(a))[0];
}

export function stateOf(step: Step, test: EndpointTest): StepState {
  const failed = failedStep(test);
  if (failed === null) return 'done';
  const distance = STEPS.indexOf(step) - STEPS.indexOf(failed);
  return distance === 0 ? 'failed' : distance < 0 ? 'done' : 'untried';
}

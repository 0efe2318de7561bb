/** Derives one ordered repair plan from all findings and the quorum. It is pure; README.md lists its invariants. */
import { phrase, toMessage } from '#common/diagnosis/step.ts';
import {
  type Detection,
  type Diagnosis,
  type Finding,
  isProblem,
  type NextStep,
  type Phrase,
} from '#contract/diagnosis/findings.ts';
import { planMessage } from '#messages/plan.ts';
import type { Observations } from '../rules/observations.ts';
import { restoreAccess } from './access.ts';
import { judgeData, repairData, saveEvidence } from './data.ts';
import { Draft, type PlannedStep, read } from './draft.ts';
import { endForcedStarts } from './flags.ts';
import { completeJoins } from './joining.ts';
import { replaceForeign } from './membership.ts';
import { recoverQuorum, reviveMembers } from './revive.ts';
import { separateClusters, settleSplitBrain, suspectSplit } from './sides.ts';
import { findDeployment, type Situation, situationOf } from './situation.ts';
import { freeSpace, stopWriter } from './space.ts';
import { reconfigure, relieveLoad } from './upkeep.ts';
import { removeStale, upgrade } from './versions.ts';

type Plan = Pick<Diagnosis, 'findings' | 'steps' | 'deployment'>;

export function planRepair(seen: Observations, detections: readonly Detection[]): Plan {
  const plan =
    detections.length === 0 ? { findings: [], steps: [] } : planFor(situationOf(seen), detections);
  return seen.isLocal ? plan : { ...plan, deployment: findDeployment(seen) };
}

export function planFor(situation: Situation, detections: readonly Detection[]): Plan {
  const draft = new Draft(situation, detections);
  const isComplete = writeSteps(draft);
  const served = new Set(draft.planned.flatMap(({ serves }) => serves));
  const isAdvisory = isComplete && detections.every((one) => !isProblem(one) && served.has(one));
  if (!isAdvisory) {
    const id = isComplete ? 'verify' : 'examine-again';
    const hashes = draft.find('diverged', 'split-brain').length > 0 ? ['--hash'] : [];
    const action = hashes.length > 0 ? 'compareData' : null;
    const command = read('doctor', ...hashes, ...draft.deploymentFlags);
    draft.add(detections, id, planMessage(id), { members: [], action, command });
  }
  return {
    findings: detections.map((one) => withNextStep(one, nextStepOf(one, draft.planned))),
    steps: draft.planned.map(({ step }) => step),
  };
}

/** Returns false if the plan stops early, because the safe steps depend on what the steps so far reveal. */
function writeSteps(draft: Draft): boolean {
  // While the addresses lead to several clusters, a command could reach the wrong one.
  if (separateClusters(draft) || settleSplitBrain(draft) || suspectSplit(draft)) return false;
  restoreAccess(draft);
  const data = judgeData(draft);
  saveEvidence(draft, data);
  reviveMembers(draft, data);
  if (!draft.hasQuorum) {
    recoverQuorum(draft);
    // A connection that also reaches another cluster shows no quorum until that one has been stopped.
    if (draft.find('no-quorum').length === 0 && data.state === 'sound') replaceForeign(draft);
    return false;
  }
  if (!repairData(draft, data)) return false;
  replaceForeign(draft);
  endForcedStarts(draft);
  if (draft.find('member-stale').length > 0) {
    // The guards of the later commands count stale members as voters that are down.
    removeStale(draft);
    return false;
  }
  stopWriter(draft);
  // A full database rejects writes, so it cannot wait. Otherwise it is safer to defragment on the newer version.
  const stages = draft.situation.hasNoSpaceAlarm ? [freeSpace, upgrade] : [upgrade, freeSpace];
  for (const stage of [...stages, relieveLoad, reconfigure, completeJoins]) stage(draft);
  return true;
}

/**
 * Returns the finding's first step if it can be taken at any time, and otherwise the first step of the plan. A script
 * that reads only this field can then never take a step before its preconditions.
 */
function nextStepOf(finding: Detection, planned: readonly PlannedStep[]): NextStep {
  const index = planned.findIndex(({ serves }) => serves.includes(finding));
  const own = planned[index]?.step;
  const isEvidenceFirst = planned.slice(0, index).some(({ step }) => step.id.startsWith('save-'));
  const isIndependent =
    own !== undefined &&
    !isEvidenceFirst &&
    !['verify', 'examine-again', 'confirm-working'].includes(own.id) &&
    own.warning === null &&
    own.command?.access !== 'write' &&
    !own.isFallback;
  const { text, warning, action, command } = isIndependent ? own : (planned[0] as PlannedStep).step;
  const advice = warning === null ? text : withWarning(text, warning);
  return { advice, action, command: command && ['raftdeck', ...command.args] };
}

function withWarning(step: Phrase, warning: Phrase): Phrase {
  return phrase(planMessage('warned', { step: toMessage(step), warning: toMessage(warning) }));
}

function withNextStep(detection: Detection, nextStep: NextStep): Finding {
  const symptoms = detection.symptoms.map((symptom) => withNextStep(symptom, nextStep));
  return { ...detection, nextStep, symptoms };
}

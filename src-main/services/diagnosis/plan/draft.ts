/** A plan while it is being written, and the state that the cluster will be in after its steps so far. */
import type { Message } from '#base/message.ts';
import { type Deployment, deploymentOf } from '#common/diagnosis/deployments.ts';
import { type StepParts, step } from '#common/diagnosis/step.ts';
import type { CheckId, Detection } from '#contract/diagnosis/findings.ts';
import type { Step, StepCommand } from '#contract/diagnosis/steps.ts';
import { planMessage } from '#messages/plan.ts';
import { findPath, type UpgradePath } from '../rules/upgrade-path.ts';
import type { Member, Situation } from './situation.ts';

/** Relative to the folder in which the command is run. */
export const SNAPSHOT_FOLDER = 'etcd-evidence';

export interface PlannedStep {
  step: Step;
  serves: readonly Detection[];
}

export class Draft {
  readonly situation: Situation;
  readonly planned: PlannedStep[] = [];
  readonly #findings: readonly Detection[];
  /** The members that have been removed and not added again. */
  readonly #removed = new Set<string>();
  /** The members that a step has told the user to check, or has replaced. */
  readonly #confirmed = new Set<string>();
  readonly #promoted = new Set<string>();

  constructor(situation: Situation, findings: readonly Detection[]) {
    this.situation = situation;
    this.#findings = findings;
  }

  /** Returns the causes with these ids. A symptom disappears with its cause, so it gets no steps. */
  find(...ids: CheckId[]): Detection[] {
    return this.#findings.filter(({ id }) => ids.includes(id));
  }

  get deployment(): Deployment {
    return deploymentOf(this.situation.deployment);
  }

  /** Passes the deployment on to a command, which may not be able to detect it. */
  get deploymentFlags(): string[] {
    const { deployment } = this.situation;
    return deployment === null ? [] : ['--deployment', deployment];
  }

  /** The deployment's own command that renews a member's certificates, if it has one. */
  get renewal(): Message[] {
    const { renewCertificates } = this.deployment;
    return renewCertificates ? [renewCertificates] : [];
  }

  get hasQuorum(): boolean {
    return this.situation.hasQuorum && this.find('no-quorum').length === 0;
  }

  get members(): Member[] {
    return this.situation.members
      .filter(({ name }) => !this.#removed.has(name))
      .map((member) =>
        this.#promoted.has(member.name) ? { ...member, isLearner: false } : member,
      );
  }

  get path(): UpgradePath {
    return findPath({ members: this.members, deployment: this.situation.deployment });
  }

  get voters(): Member[] {
    return this.members.filter(({ isLearner }) => !isLearner);
  }

  member(name: string | null): Member | undefined {
    return this.situation.members.find((member) => member.name === name);
  }

  has(id: string, member?: string): boolean {
    return this.planned.some(
      ({ step }) => step.id === id && (member === undefined || step.members.includes(member)),
    );
  }

  /** Appends a step, unless it serves no finding. Its members default to those of the findings. */
  add(serves: readonly Detection[], id: string, text: Message, parts: StepParts = {}): void {
    this.addSteps(serves, [step(id, text, { members: membersOf(serves), ...parts })]);
  }

  addSteps(serves: readonly Detection[], steps: readonly Step[]): void {
    if (serves.length === 0) return;
    const findings = [...new Set(serves.map((finding) => finding.id))];
    for (const added of steps) this.planned.push({ step: { ...added, findings }, serves });
  }

  markRemoved(name: string): void {
    this.#removed.add(name);
  }

  markPromoted(name: string): void {
    this.#promoted.add(name);
  }

  markReplaced(name: string): void {
    this.#removed.delete(name);
    this.#confirmed.add(name);
  }

  /** Returns the voters whose work no step has confirmed. `leaving` names those whose state does not matter. */
  findDoubtful(leaving: readonly string[] = []): { failing: Member[]; unseen: Member[] } {
    const staying = this.voters.filter(
      ({ name }) => !leaving.includes(name) && !this.#confirmed.has(name),
    );
    const crashing = membersOf(this.find('crash-loop'));
    // A lost connection to a member that is down casts no doubt on the other end.
    const mayWork = (name: string) =>
      staying.some((member) => member.name === name && member.isWorking !== false);
    const failing = staying.filter(
      ({ name, isWorking, cutFrom }) =>
        isWorking === false || cutFrom.some(mayWork) || crashing.includes(name),
    );
    return { failing, unseen: staying.filter((member) => member.reach === 'unseen') };
  }

  /**
   * Call it before a step that takes a working member out of service. It lets the user confirm that the other voters
   * work, if that is in doubt. `leaving` names the members that the step removes.
   */
  requireWorking(serves: readonly Detection[], leaving: readonly string[] = []): void {
    const { failing, unseen } = this.findDoubtful(leaving);
    if (failing.length > 0) {
      const members = namesOf(failing);
      const text = planMessage('confirm-working', { names: list(members) });
      this.add(serves, 'confirm-working', text, { members, command: read('doctor') });
    }
    if (unseen.length > 0) {
      const members = namesOf(unseen);
      this.add(serves, 'reach-all', planMessage('reach-all', { names: list(members) }), {
        members,
      });
    }
    for (const { name } of [...failing, ...unseen]) this.#confirmed.add(name);
  }

  /** Returns whose requests are interrupted while these members are out of service, one at a time. */
  outageOf(names: readonly string[] = namesOf(this.members)): 'member' | 'cluster' {
    const { voters } = this;
    const needed = this.situation.isOnDatabase ? 1 : Math.floor(voters.length / 2) + 1;
    const hasVoter = voters.some(({ name }) => names.includes(name));
    const isUnlisted = !this.situation.hasMemberList;
    return isUnlisted || (hasVoter && voters.length - 1 < needed) ? 'cluster' : 'member';
  }
}

export function read(...args: string[]): StepCommand {
  return { args, access: 'read' };
}

export function write(...args: string[]): StepCommand {
  return { args, access: 'write' };
}

export function onProcess(...args: string[]): StepCommand {
  return { args, access: 'process' };
}

/** Returns the command that saves a snapshot of each of these members, or of any member if there are none. */
export function snapshotsOf(names: readonly string[]): StepCommand {
  return read('backup', ...nodeFlags(names), '--to', SNAPSHOT_FOLDER);
}

export function nodeFlags(names: readonly string[]): string[] {
  return names.flatMap((name) => (name.startsWith('-') ? [`--node=${name}`] : ['--node', name]));
}

/** Returns the argument for a member. A name that starts with a dash would be taken for a flag. */
export function argumentOf({ name, id }: Member): string {
  return name.startsWith('-') ? (id ?? name) : name;
}

export function membersOf(findings: readonly Detection[]): string[] {
  return [...new Set(findings.flatMap(({ member }) => member ?? []))];
}

export function namesOf(members: readonly Member[]): string[] {
  return members.map(({ name }) => name);
}

export function list(names: readonly string[]): string {
  return names.join(', ');
}

/** Formats the steps of a plan for a terminal and as JSON. */

import { DEPLOYMENTS } from '#common/diagnosis/deployments.ts';
import { hasHostSteps } from '#common/diagnosis/host-steps.ts';
import { shownName } from '#common/escapes.ts';
import { DEPLOYMENT_IDS, type DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { Step, StepCommand } from '#contract/diagnosis/steps.ts';
import { columnsOf } from '../output/terminal.ts';
import { wrapIndented, wrapProse, wrapWords } from '../output/wrap.ts';

/** Returns a command as text for the user's shell, or null if it cannot be expressed. */
export type CommandLine = (command: StepCommand) => string | null;

const NO_COMMANDS: CommandLine = () => null;

export function stepsJson(steps: readonly Step[], commandLine = NO_COMMANDS) {
  return steps.map((step) => ({
    id: step.id,
    text: step.text.text,
    members: step.members,
    findings: step.findings,
    isFallback: step.isFallback === true,
    interrupts: step.interrupts,
    loses: step.loses,
    warning: step.warning?.text ?? null,
    command: step.command && commandLine(step.command),
  }));
}

/** Returns a numbered list below a heading, or an empty string if there are no steps. */
export function stepsText(steps: readonly Step[], commandLine = NO_COMMANDS): string {
  if (steps.length === 0) return '';
  const width = String(steps.length).length;
  const columns = columnsOf(process.stdout);
  const indent = ' '.repeat(width + 4);
  const blocks = stepsJson(steps, commandLine).map(({ text, warning, command }, i) => {
    const lines = [text, ...(warning === null ? [] : [`Warning: ${warning}`])].flatMap((one) =>
      wrapWords(shownName(one), columns - indent.length),
    );
    const prose = `  ${String(i + 1).padStart(width)}. ${lines.join(`\n${indent}`)}`;
    // A command is already quoted for the shell, and escaping it again would change it.
    return command === null ? prose : `${prose}\n${indent}  ${command}`;
  });
  return `\nWhat to do, in this order:\n${blocks.join('\n')}\n`;
}

/** Returns the deployment that the steps are for, or how to choose one. It is undefined for local nodes. */
export function deploymentText(
  steps: readonly Step[],
  id: DeploymentId | null | undefined,
): string {
  if (id === undefined || !hasHostSteps(steps)) return '';
  if (id === null) {
    const others = DEPLOYMENT_IDS.filter((other) => other !== 'flags').join('|');
    return wrapProse(
      `\nThe deployment is unknown, so the steps are for etcd with plain flags.\nFor another, run raftdeck doctor with --deployment ${others}.\n`,
      process.stdout,
    );
  }
  const { name, source } = DEPLOYMENTS[id];
  return wrapProse(
    `\nThe steps are for ${name ?? 'etcd with plain flags'}, with its default names and paths. See ${source}\n`,
    process.stdout,
  );
}

/** Joins and wraps lines, and escapes the control characters that a server may have put into a name or an error. */
export function printable(lines: readonly string[]): string {
  const columns = columnsOf(process.stdout);
  return lines.map((line) => wrapIndented(line.replace(/\S.*/s, shownName), columns)).join('\n');
}

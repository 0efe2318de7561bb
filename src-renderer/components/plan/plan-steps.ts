import { commandWords } from '#common/diagnosis/step-command.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { StepCommand } from '#contract/diagnosis/steps.ts';
import { inShell, type ShellText } from '#lib/code/command.ts';
import type { ShownCluster } from '#lib/shared-protections.ts';

export type PlanCluster = Pick<ShownCluster, 'id' | 'name' | 'guarded' | 'shared'>;

/** Takes a step, or a part of it, in the app. */
export interface StepButton {
  /** Unique within the step. */
  id: string;
  label: string;
  isBusy?: boolean;
  /** The reason why the button is disabled, if it is. */
  refusal?: string;
  run(): void;
}

/** The command needs no credentials and no route, because it uses the saved connection. */
export function stepCommand(
  command: StepCommand,
  { id, name, guarded, shared }: PlanCluster,
  info: Pick<AppInfo, 'dataDir' | 'isDefaultDataDir' | 'program'> | null,
): ShellText {
  const dataDir = info === null || info.isDefaultDataDir ? [] : ['--data-dir', info.dataDir];
  const selection = ['--cluster', id, ...dataDir];
  const guardedName = shared?.own.guarded === false ? shared.protector.name : name;
  const confirm = guarded ? guardedName : null;
  const program = info?.program ?? ['raftdeck'];
  const invocation = { program, selection, credentials: [], confirm };
  return inShell({ words: commandWords(command, invocation) });
}

/** Returns whether a command starts with these arguments, such as "storage disarm corrupt". */
export function isCommand(command: StepCommand | null, start: string): boolean {
  return command !== null && start.split(' ').every((word, i) => command.args[i] === word);
}

/** Returns the value of each occurrence of an option, such as `--node`. */
export function optionValues(command: StepCommand | null, option: string): string[] {
  const args = command?.args ?? [];
  return args.flatMap((arg, i) => {
    if (arg.startsWith(`${option}=`)) return arg.slice(option.length + 1);
    return args[i - 1] === option ? arg : [];
  });
}

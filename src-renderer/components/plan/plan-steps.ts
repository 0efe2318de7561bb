import { localize } from '#api/client.ts';
import { commandWords } from '#common/diagnosis/step-command.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { Step, StepCommand } from '#contract/diagnosis/steps.ts';
import { inShell, type ShellText } from '#lib/code/command.ts';
import type { ShownCluster } from '#lib/shared-protections.ts';
import { splitCondition } from './step-text.ts';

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

/** One numbered item of a plan: a step, or consecutive fallbacks with the same condition. */
export interface PlanItem {
  /** It stays the same when an earlier step is done, so that the item keeps its buttons and its fold. */
  key: string;
  /** Empty unless the item is folded. */
  condition: string;
  parts: { step: Step; instruction: string }[];
}

export function planItems(steps: readonly Step[]): PlanItem[] {
  const items: PlanItem[] = [];
  // Ids repeat in a plan, and the members tell most such steps apart.
  const names = steps.map(({ id, members }) => `${id} ${members.join()}`);
  for (const [i, step] of steps.entries()) {
    const text = localize(step.text.text, step.text.ref);
    const { condition, instruction } = step.isFallback
      ? splitCondition(text)
      : { condition: '', instruction: text };
    const last = items.at(-1);
    if (condition !== '' && condition === last?.condition) last.parts.push({ step, instruction });
    else {
      const key = `${names[i]} ${names.slice(0, i).filter((name) => name === names[i]).length}`;
      items.push({ key, condition, parts: [{ step, instruction }] });
    }
  }
  return items;
}

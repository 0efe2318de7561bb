/** Runs scripts whose kubectl and helm reach only the API server of a test. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import type { Shell } from '#common/shell/command.ts';
import type { CommandResult } from '#hosts/cli/testing/in-process.ts';
import type { TestKubernetes } from '#remote/testing/kubernetes.ts';
import { findProgram, programPath } from '#test/support/programs/find.ts';

const SHELL_ARGS = {
  bash: ['--norc'],
  fish: ['--no-config'],
  powershell: ['-NoProfile', '-NonInteractive', '-File'],
} satisfies Partial<Record<Shell, string[]>>;

export type PastingShell = keyof typeof SHELL_ARGS;

/** Returns the commands that `keys manifests` has printed, as one script. */
export function commandsIn(printed: string): string {
  const commands = printed.match(/(?<=^ {5}).+/gm);
  if (commands === null) throw new Error(`no commands were printed:\n${printed}`);
  return commands.join('\n');
}

/** Runs a script in the server's folder. */
export async function runScript(
  { dir, kubeconfig }: TestKubernetes,
  shell: PastingShell,
  script: string,
  variables: Record<string, string> = {},
): Promise<CommandResult> {
  const programs = [findProgram('helm'), programPath('kubectl')];
  const folders = programs.flatMap((path) => (path ? dirname(path) : []));
  const PATH = [...folders, process.env.PATH].join(delimiter);
  const env = { ...process.env, ...variables, PATH, HOME: dir, KUBECONFIG: kubeconfig };
  const file = join(dir, `${randomUUID()}.ps1`);
  await writeFile(file, `${script}\n`);
  return new Promise((resolve) => {
    execFile(
      programPath(shell),
      [...SHELL_ARGS[shell], file],
      { env, cwd: dir },
      (error, stdout, stderr) => resolve({ code: error === null ? 0 : 1, stdout, stderr }),
    );
  });
}

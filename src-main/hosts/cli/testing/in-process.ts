/** Runs a command in the test's own process, which saves the time of starting another. */
import { run } from '../main.ts';

export interface CommandResult {
  code: number;
  stdout: string;
  stderr: string;
}

export async function runInProcess(args: string[]): Promise<CommandResult> {
  const parts: Buffer[] = [];
  let stderr = '';
  const code = await run(args, {
    out: (text) => void parts.push(Buffer.from(text)),
    err: (text) => {
      stderr += text;
    },
    write: async (data) => parts.push(Buffer.from(data)) > 0,
  });
  return { code, stdout: Buffer.concat(parts).toString(), stderr };
}

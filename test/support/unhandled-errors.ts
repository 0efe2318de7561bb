// A Vitest reporter for errors outside any test, such as in a hook or unhandled. They fail the run but appear in no
// other report.
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import type { Reporter, SerializedError, TestModule } from 'vitest/node';

/** An entry of the file UNHANDLED_ERRORS. Only the error of a hook has a file. */
export interface UnhandledError {
  text: string;
  file?: string;
}

const { UNHANDLED_ERRORS = '' } = process.env;

const format = (where: string, { message, stack }: SerializedError) =>
  `${where}\n${message}\n${stack ?? ''}`;

/** When a worker dies, Vitest reports neither the cause nor the file. */
const deaths: string[] = [];
subscribe('child_process', (message) => {
  const { process: child } = message as { process: ChildProcess };
  child.once('exit', (code, signal) => {
    if (!child.killed && code !== 0) deaths.push(signal ?? `exit code ${code}`);
  });
});

export default class UnhandledErrors implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    const suites = modules.flatMap((module) => [...module.children.allSuites()]);
    const ofHooks = suites.flatMap((suite) =>
      suite.errors().map((error) => {
        const file = suite.module.relativeModuleId;
        return { file, text: format(`${file} > ${suite.fullName}`, error) };
      }),
    );
    const others = errors.map((error) => format('outside of every test', error));
    if (deaths.length > 0) {
      const open = modules.filter((module) => /queued|pending/.test(module.state()));
      const files = open.map((module) => module.relativeModuleId);
      others.push(`a worker exited with ${deaths.join(', ')}; not finished: ${files.join(', ')}`);
    }
    const all: UnhandledError[] = [...ofHooks, ...others.map((text) => ({ text }))];
    writeFileSync(UNHANDLED_ERRORS, JSON.stringify(all));
  }
}

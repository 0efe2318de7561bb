// A Vitest reporter for errors outside any test, such as in a hook or unhandled. They fail the run but appear in no
// other report.
import { subscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';

const format = (where, { message, stack }) => `${where}\n${message}\n${stack ?? ''}`;

/** When a worker dies, Vitest reports neither the cause nor the file. */
const deaths = [];
subscribe('child_process', ({ process: child }) => {
  child.once('exit', (code, signal) => {
    if (!child.killed && code !== 0) deaths.push(signal ?? `exit code ${code}`);
  });
});

export default class UnhandledErrors {
  onTestRunEnd(modules, errors) {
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
    writeFileSync(
      process.env.UNHANDLED_ERRORS,
      JSON.stringify([...ofHooks, ...others.map((text) => ({ text }))]),
    );
  }
}

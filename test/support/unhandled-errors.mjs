// A reporter for Vitest: what failed outside of every test, in a hook or on its own. It fails the run and stands in no
// other report.
import { subscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';

const told = (where, { message, stack }) => `${where}\n${message}\n${stack ?? ''}`;

/** Of a worker that dies Vitest says neither how, nor in which file. */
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
      suite
        .errors()
        .map((error) => told(`${suite.module.relativeModuleId} > ${suite.fullName}`, error)),
    );
    const others = errors.map((error) => told('outside of every test', error));
    if (deaths.length > 0) {
      const open = modules.filter((module) => /queued|pending/.test(module.state()));
      const files = open.map((module) => module.relativeModuleId);
      others.push(`a worker ended with ${deaths.join(', ')}; not finished: ${files.join(', ')}`);
    }
    writeFileSync(process.env.UNHANDLED_ERRORS, JSON.stringify([...ofHooks, ...others]));
  }
}

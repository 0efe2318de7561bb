// A reporter for Vitest and Playwright that writes how far the run is to PROGRESS_FILE, which steps.ts prints.
import { writeFileSync } from 'node:fs';

/** A file of Vitest or a test of Playwright. */
interface Finished {
  ok(): boolean;
}

const { PROGRESS_FILE = '' } = process.env;

export default class ProgressReporter {
  #total = '';
  #done = 0;
  #failed = 0;

  onTestRunStart(files: readonly unknown[]): void {
    this.#total = `${files.length} files`;
  }

  onTestModuleEnd(module: Finished): void {
    this.#count(module.ok());
  }

  onBegin(_config: unknown, suite: { allTests(): unknown[] }): void {
    this.#total = `${suite.allTests().length} tests`;
  }

  onTestEnd(test: Finished): void {
    this.#count(test.ok());
  }

  #count(isOk: boolean): void {
    this.#done += 1;
    if (!isOk) this.#failed += 1;
    const failures = this.#failed > 0 ? `, ${this.#failed} failed` : '';
    writeFileSync(PROGRESS_FILE, `${this.#done} of ${this.#total}${failures}`);
  }
}

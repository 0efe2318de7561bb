/** Connects the commands that the parser defines to the functions that implement them. */
import type { Output } from './output/output.ts';

/** Receives a command's arguments, its flags and the output, in this order. Resolves with the exit code. */
type Implementation<Input extends unknown[]> = (...args: [...Input, Output]) => Promise<number>;

export class Actions {
  readonly output: Output;
  readonly report: (exitCode: number) => void;

  constructor(output: Output, report: (exitCode: number) => void) {
    this.output = output;
    this.report = report;
  }

  /** Returns an action that imports its implementation when it runs, so that a command loads only its own code. */
  load<Input extends unknown[]>(load: () => Promise<Implementation<Input>>) {
    return async (...args: [...Input, command: unknown]): Promise<void> => {
      const implementation = await load();
      this.report(await implementation(...(args.slice(0, -1) as Input), this.output));
    };
  }
}

import { ChildProcessLauncher, type Launcher } from '#supervisor/launcher.ts';
import { NODE_MAIN } from './tools.ts';

/** Launches the built nodes for an app that runs from source. */
export const builtNodes: Launcher = {
  launch: (spec) => {
    const isOurs = spec.program.kind === 'entry';
    const program = isOurs ? { kind: 'entry' as const, path: NODE_MAIN } : spec.program;
    return new ChildProcessLauncher().launch({ ...spec, program });
  },
};

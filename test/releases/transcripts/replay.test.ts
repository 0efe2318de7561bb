/** Runs each script with the current build, and compares the result with the transcript of the latest release. */
import { expect, it } from 'vitest';
import { ROOT } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { breaks } from './outcome.ts';
import { readRecording } from './recordings.ts';
import { stepsOf } from './script.ts';
import { SCRIPTS } from './scripts/index.ts';
import { play } from './session.ts';

const AVAILABLE = {
  etcd: has('etcd'),
  postgres: has('postgres'),
  shards: has('postgres'),
  headless: process.platform === 'linux',
};

for (const [name, script] of Object.entries(SCRIPTS)) {
  const canRun = script.needs === undefined || AVAILABLE[script.needs];
  it.runIf(canRun)(
    `the script ${name} matches its transcript`,
    script.isInGate ? {} : inFull,
    async () => {
      const messages: string[] = [];
      const onStep = (_: string, stderr: string) =>
        messages.push(/^raftdeck: .*/m.exec(stderr)?.[0] ?? '');
      const now = await play(script, { checkout: ROOT, isInProcess: true, onStep });
      const then = readRecording(name).steps;
      const found = stepsOf(script).flatMap((step, i) =>
        breaks(step, then[i] ?? {}, now[i] ?? {}).map((one) => `${one} ${messages[i]}`),
      );
      expect(found).toEqual([]);
    },
  );
}

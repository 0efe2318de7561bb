/** Runs each script once with the current build, and compares the result with the transcript of every release. */
import { expect, it } from 'vitest';
import { ROOT } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.mjs';
import { breaks } from './outcome.ts';
import { readRecording, releasesOf } from './recordings.ts';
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
    `the script ${name} matches the transcripts of the releases`,
    script.isInGate ? {} : inFull,
    async () => {
      const messages: string[] = [];
      const onStep = (_: string, stderr: string) =>
        messages.push(/^raftdeck: .*/m.exec(stderr)?.[0] ?? '');
      const now = await play(script, { checkout: ROOT, isInProcess: true, onStep });
      const found = releasesOf(script).flatMap((release) => {
        const then = readRecording(release, name).steps;
        return stepsOf(script).flatMap((step, i) =>
          breaks(step, release, then[i] ?? {}, now[i] ?? {}).map((one) => `${one} ${messages[i]}`),
        );
      });
      expect(found).toEqual([]);
    },
  );
}

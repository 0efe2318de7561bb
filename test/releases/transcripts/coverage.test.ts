/** Checks that the transcripts use everything that each release offered, and that the comparison finds breaks. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { HTTP_ROUTES } from '#proto/etcd/http.ts';
import type { PublicInterfaces } from '../interfaces.ts';
import { breaks, type Outcome } from './outcome.ts';
import { RELEASES, RELEASES_FOLDER, readRecording, releasesOf } from './recordings.ts';
import { parseStep, stepsOf } from './script.ts';
import { SCRIPTS } from './scripts/index.ts';

const EXIT_USAGE = 2;
/** A command declares these flags only to explain why it rejects them. */
const REJECTED = [
  ...['--seed', '--seed-format', '--seed-encoding', '--database-url'].map(
    (flag) => `raftdeck clusters restore ${flag}`,
  ),
  ...['--base-port', '--database-url'].map((flag) => `raftdeck run ${flag}`),
];

describe.each(RELEASES)('the transcripts of release %s', (release) => {
  const offered: PublicInterfaces = JSON.parse(
    readFileSync(join(RELEASES_FOLDER, release, 'promises.json'), 'utf8'),
  );
  const scripts = Object.entries(SCRIPTS).filter(([, one]) => releasesOf(one).includes(release));
  // A step that was rejected as invalid usage shows nothing about its flags. `doctor` has the same code for "unknown".
  const used = scripts
    .flatMap(([name]) => readRecording(release, name).steps)
    .filter(
      ({ code, line, stdout }) => code !== EXIT_USAGE || (line.includes(' doctor ') && stdout),
    )
    .map(({ line }) => `${parseStep(line).words.join(' ').replaceAll('=', ' ')} `)
    // `raftdeck run` may start a second command.
    .flatMap((line) => line.replace('$RAFTDECK', '\nraftdeck').split('\n'));
  const unused = (command: string, parts: string[]) =>
    parts
      .filter(
        (part) => !used.some((line) => line.startsWith(`${command} `) && line.includes(`${part} `)),
      )
      .map((part) => `${command} ${part}`);

  it('were recorded from the current scripts', () => {
    for (const [name, script] of scripts) {
      const { files, steps } = readRecording(release, name);
      expect(files, name).toEqual(script.files ?? {});
      expect(
        steps.map(({ line }) => line),
        name,
      ).toEqual(stepsOf(script).map(({ line }) => line));
    }
  });

  it('use every command with each of its flags', () => {
    const missing = Object.entries(offered.commands).flatMap(([command, takes]) => {
      const flags = Object.keys(takes).flatMap((name) => /^--[\w-]+/.exec(name) ?? []);
      return unused(command, ['', ...flags]).filter((one) => !REJECTED.includes(one));
    });
    expect([...missing, ...unused('raftdeck node', Object.keys(offered.nodeFlags))]).toEqual([]);
  });

  it('request every URL of a node', () => {
    const hasGateway = '--enable-grpc-gateway' in offered.nodeFlags;
    const routes = HTTP_ROUTES.filter(([, method]) => hasGateway && method in offered.grpc);
    expect(unused('http', [...Object.keys(offered.http), ...routes.map(([path]) => path)])).toEqual(
      [],
    );
  });
});

it.each<[Outcome, Outcome, string, string[]]>([
  [{ stdout: [{ a: 1 }] }, { stdout: [{ a: 1, b: 2 }] }, '', []],
  [{ stdout: [{ a: 1 }] }, { stdout: [{}] }, '', ['stdout.0.a was 1, is undefined']],
  [{ stdout: [1] }, { stdout: [1, 2] }, '', ['stdout was [1], is [1,2]']],
  [{}, { keys: [['a', null]] }, '', ['keys was undefined, is [["a",null]]']],
  [{ code: 0 }, { code: 1 }, 'differs from 2 in code: reason', []],
  [{ code: 0 }, { code: 1 }, 'differs from 3 in code: reason', ['code was 0, is 1']],
  [{ code: 0 }, { code: 0 }, 'differs from 2 in code: reason', ['code no longer differs']],
])('compares %j with %j, given %j', (then, now, accepted, problems) => {
  const steps = stepsOf({ since: 1, steps: `stop\n${accepted}` });
  const found = steps.flatMap((step) => breaks(step, '2', then, now));
  expect(found).toEqual(problems.map((problem) => `release 2, stop: ${problem}`));
});

// @module-tag integration
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { findProgram } from '#test/support/programs/find.ts';
import { toYaml } from './key-yaml.ts';

/** Strings that have a special meaning in some version of YAML. */
const PARTS = [
  ...[
    'on',
    'no',
    'y',
    'Off',
    'true',
    '~',
    'null',
    '1:30',
    '190:20:30',
    '2001-12-14',
    '010',
    '0o14',
  ],
  ...['0b11', '1_000', '.inf', '.NaN', '=', '<<', '1e3', '+12', '0x1F', '- b', '# c', ': ', '---'],
  ...['"', "'", '{', '[', '&', '*', '!', '%', '@', '`', '|', '>', '\\', '?', 'é', '🙂', 'a', '  '],
  ...['\n', '\t', '\r', '\u0085', '\u2028', '\ufeff', '\ufffe', '\x00', '\x1b', '\x7f', '\u009f'],
];
const PYTHON = findProgram('python3-yaml');
const READ =
  'import json, sys, yaml; print(json.dumps([yaml.safe_load(t) for t in json.load(sys.stdin)]))';

it.skipIf(PYTHON === undefined)(
  'PyYAML, a YAML 1.1 parser, reads exported strings unchanged',
  () => {
    const random = seededRandom(3);
    const made = Array.from({ length: 1_500 }, () =>
      Array.from({ length: 2 + random.below(4) }, () => PARTS[random.below(PARTS.length)]).join(''),
    );
    const entries = [...PARTS, ...made].map((text) => ({ key: text, value: text, version: 1 }));
    const input = JSON.stringify(entries.map(toYaml));
    const read = spawnSync(PYTHON ?? '', ['-c', READ], { input, encoding: 'utf8', maxBuffer: 1e8 });
    expect(JSON.parse(read.stdout)).toEqual(entries.map((entry) => [entry]));
  },
);

// @module-tag integration
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { has } from '#test/support/programs/find.ts';
import { readPasted } from '../paste.ts';

const CASES = 1_000;
const CHARACTERS = [...'ab1 \t\n\'"\\$`!#;,:=&|<>(){}*?~^%@-/é密'];

it.skipIf(!has('bash'))('reads the same password as bash, however it is quoted', () => {
  const random = seededRandom(32);
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const some = (make: () => string) => Array.from({ length: 1 + random.below(4) }, make).join('');
  const text = () => some(() => pick(CHARACTERS));
  const pieces = [
    () => pick(['a', 'x#y', 'p:w', '1,', '=', '%', '@b', 'x^']),
    () => `\\${pick(CHARACTERS.filter((char) => char !== '\n'))}`,
    () => `'${text().replaceAll("'", "'\\''")}'`,
    () => `"${text().replace(/["\\$`]/g, '\\$&')}${pick(['', '\\a', '$V', '\\\n'])}"`,
    () => `$'${text().replace(/['\\]/g, '\\$&')}${pick(['', '\\t', '\\x41', '\\101'])}'`,
    () => 'a\\\nb',
    () => `\${V}`,
  ];
  const shapes = [
    (word: string) => `etcdctl --user ann --password ${word} get a`,
    (word: string) => `etcdctl --user ann \\\n  --password=${word};# --password other`,
    (word: string) => `export ETCDCTL_USER=ann ETCDCTL_PASSWORD=${word}\netcdctl get a`,
    (word: string) => `P=${word}; ETCDCTL_PASSWORD="$P" etcdctl --user ann && true`,
  ];
  const scripts = Array.from(
    { length: CASES },
    () => `V=v\n${pick(shapes)(some(() => pick(pieces)()))}`,
  );

  const etcdctl = `etcdctl() {
    local password=$ETCDCTL_PASSWORD
    while (($#)); do case $1 in --password) password=$2; shift;; --password=*) password=\${1#*=};; esac; shift; done
    printf '%s\\0' "$password"
  }`;
  const { stdout } = spawnSync('bash', {
    input: [etcdctl, ...scripts].join('\n'),
    encoding: 'utf8',
  });
  const passwords = stdout.split('\0');
  expect(passwords).toHaveLength(CASES + 1);
  for (const [index, script] of scripts.entries()) {
    expect(readPasted(script).password, script).toBe(passwords[index]);
  }
});

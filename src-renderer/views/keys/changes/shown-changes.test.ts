import { expect, test } from 'vitest';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { Draft } from '../detail/drafts/draft.svelte.ts';
import { type HeldVersion, holdVersion } from './held-version.ts';
import { describeChanges } from './shown-changes.ts';

const detail = (text: string, modRevision: number) =>
  ({ key: utf8Encode('/k'), value: utf8Encode(text), modRevision }) as KeyDetail;

/** The user changes 77 to 0, and the review is open while another client writes each version. */
function review(base: string, ...versions: string[]) {
  const draft = new Draft(detail(base, 1));
  draft.type(draft.text.replace('77', '0'));
  let held: HeldVersion | null = null;
  for (const [i, text] of versions.entries()) {
    draft.latest = { theirs: detail(text, i + 2) };
    held = holdVersion(draft, held);
  }
  const fields = (held ? describeChanges(draft.key, held) : []).map(
    ({ name, from, to, isMoved, maskedName }) =>
      maskedName === null
        ? `${name}: ${from} > ${isMoved ? 'moved' : to}`
        : `${maskedName}: masked`,
  );
  return { fields, revision: held?.revision };
}

test.each([
  [
    'JSON on one line',
    '{"n":[{"host":"HOST","check":"CHECK","w":77}]}',
    'n[0].check: "12 ms" > "up"',
  ],
  ['YAML', 'n:\n- host: HOST\n  check: CHECK\n  w: 77\n', 'n[0].check: 12 ms > up'],
  ['inline YAML', 'n: {host: HOST, check: CHECK}\nw: 77\n', 'n.check: 12 ms > up'],
  ['TOML', '[[n]]\nhost = "HOST"\ncheck = "CHECK"\nw = 77\n', 'n.check: "12 ms" > "up"'],
  ['INI', '[1st]\nhost=HOST\ncheck=CHECK\nw=77\n', '1st.check: 12 ms > up'],
  ['.env', 'export H=HOST\nC=last: CHECK\nW=77\n', 'C: last: 12 ms > last: up'],
  ['XML', '<n>\n <h>HOST</h>\n <c>CHECK</c>\n <w>77</w>\n</n>', 'c: 12 ms > up'],
  ['XML attributes', '<n host="HOST" check="CHECK">\n <w>77</w>\n</n>', 'check: "12 ms" > "up"'],
  ['nginx', 'n {\n  host HOST;\n  check CHECK;\n  w 77;\n}', 'check: 12 ms > up'],
  ['plain text', 'on HOST\nCHECK\nweighs 77', ': 12 ms > up'],
])('names a field of %s, and holds still only while that field changes', (_, text, field) => {
  const version = (check: string, host = 'a') => text.replace('CHECK', check).replace('HOST', host);
  const versions = ['12 ms', 'up', '1.2 GiB', 'timed out'].map((check) => version(check));
  const [base = '', ...later] = versions;
  expect(review(base, ...later)).toEqual({ fields: [field], revision: 2 });
  expect(review(base, ...later, version('up', 'b')).revision).toBe(5);
});

test('holds still beside a writer that changes its fields in turn, or their order', () => {
  const turns = ['{"a":2,"b":1,"w":77}', '{"a":1,"b":2,"w":77}', '{"w":77,"b":3,"a":3}'];
  expect(review('{"a":1,"b":1,"w":77}', ...turns).revision).toBe(3);
});

test.each([
  ['YAML', 'n:\n- check: CHECK\n  w: 77\n'],
  ['XML', '<n>\n <check>CHECK</check>\n <w>77</w>\n</n>'],
])('holds still beside a text in %s that contains assignments', (_, text) => {
  const checks = ['ok', 'failed code=503', 'slow p50=1s p99=3s', 'up'];
  const [base = '', ...later] = checks.map((check) => text.replace('CHECK', check));
  expect(review(base, ...later).revision).toBe(2);
});

test('ends a confirmation if the items change places again, but not if their checks do', () => {
  const list = (hosts: string, checks: string) =>
    JSON.stringify(
      [...hosts].map((host, i) => ({ host, w: 77, check: `state ${checks.charAt(i)}` })),
    );
  const draft = new Draft(detail(list('acb', 'ppp'), 1));
  draft.type(draft.text.replace('77', '0'));
  const write = (hosts: string, checks: string) => {
    draft.latest = { theirs: detail(list(hosts, checks), 2) };
    return draft.isConfirmed;
  };
  write('bac', 'xyy');
  const held = holdVersion(draft, null);
  draft.confirmation = held && { text: draft.text, seen: held.seen };
  expect([write('bac', 'yxy'), write('bca', 'xyy')]).toEqual([true, false]);
});

test('lists the edited item first, then the fields of its parent, then the other items', () => {
  const file = (text: string, zone: string) =>
    JSON.stringify({
      zone,
      nodes: [1, 1, 1, 77, 1].map((w) => ({ conn: { host: text }, a: 1, b: 1, w })),
    });
  const names = review(file('a', 'x'), file('b', 'y')).fields.map((one) => one.split(/[.:]/)[0]);
  expect(names).toEqual(['nodes[3]', 'zone', 'nodes[4]', 'nodes[2]', 'nodes[1]', 'nodes[0]']);
});

test('lists the fields of a new section without its heading, but a field without a value', () => {
  expect(review('w=77\n', 'w=77\n[s]\na=1\n').fields).toEqual(['s.a: null > 1']);
  expect(review('w: 77\nb: 1\n', 'w: 77\nb: 2\nc:\n').fields).toEqual(['b: 1 > 2', 'c: null > ']);
});

test('lists a removed item without the items that follow it, and a moved line once', () => {
  const list = (hosts: string) =>
    JSON.stringify({ w: 77, n: [...hosts].map((host) => ({ host })) });
  expect(review(list('abcd'), list('bcd')).fields).toEqual(['n[0].host: "a" > null']);
  expect(review('w=77\na=1\nb=2\nc=3', 'w=77\nb=2\nc=3\na=1').fields).toEqual(['a: 1 > moved']);
});

test.each([
  '{"w":77,"db":{"password":"SECRET"}}',
  '{"w":77,"tokens":{"SECRET":"admin"}}',
  'w: 77\nurl: postgres://app:SECRET@db/app',
  'w 77\npassword SECRET',
  '<w>77</w>\n<property name="password" value="SECRET"/>',
  'w: 77\npem: |\n  -----BEGIN PRIVATE KEY-----\n  SECRETabcd\n  SECRET+=\n',
])('masks the credential in %j', (text) => {
  const { fields } = review(
    text.replaceAll('SECRET', 'zzzold'),
    text.replaceAll('SECRET', 'zzznew'),
  );
  expect([fields.length > 0, fields.join()]).toEqual([true, expect.not.stringContaining('zzz')]);
});

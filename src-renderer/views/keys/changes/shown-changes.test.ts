// @module-tag integration
import { stringify as printToml } from 'smol-toml';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { Draft } from '../detail/drafts/draft.svelte.ts';
import { type HeldVersion, holdVersion } from './held-version.ts';
import { findItemLines } from './item-lines.ts';
import { describeChanges, findDisplacedEdit } from './shown-changes.ts';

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
  ['XML', '<n>\n <h>HOST</h>\n <c>CHECK</c>\n <w>77</w>\n</n>', ': <c>12 ms</c> > <c>up</c>'],
  [
    'XML attributes',
    '<n host="HOST" check="CHECK">\n <w>77</w>\n</n>',
    ': <n host="a" check="12 ms"> > <n host="a" check="up">',
  ],
  ['nginx', 'n {\n  host HOST;\n  check CHECK;\n  w 77;\n}', ': check 12 ms; > check up;'],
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
  draft.confirmation = held && { text: draft.text, seen: held, merged: held.proposal?.text ?? '' };
  expect([write('bac', 'yxy'), write('bca', 'xyy')]).toEqual([true, false]);
});

/** Confirms the edit of 77 against `seen`, and returns whether that still holds after `later`. */
function staysConfirmed(base: string, seen: string, later: string): boolean {
  const draft = new Draft(detail(base, 1));
  draft.type(draft.text.replace('77', '0'));
  draft.latest = { theirs: detail(seen, 2) };
  const held = holdVersion(draft, null);
  draft.confirmation = held && { text: draft.text, seen: held, merged: held.proposal?.text ?? '' };
  expect([draft.isDoubtful, draft.isConfirmed]).toEqual([true, true]);
  draft.latest = { theirs: detail(later, 3) };
  return draft.merged !== null;
}

describe.each([
  ['JSON', (value: object) => JSON.stringify(value)],
  ['YAML', (value: object) => stringify(value)],
  ['TOML', (value: object) => printToml(value)],
])('a confirmation in %s', (_, print) => {
  const node = (host: string, check = 'ok') => ({
    host,
    check,
    log: ['up'],
    w: host === 'c' ? 77 : 1,
    zone: 'x',
  });
  const [a, b, d, e] = [node('a'), node('b'), node('d'), node('e')];
  const c = { ...node('c', 'slow'), log: ['up', 'slow'] };
  const value = (nodes: object[], pool = 'p', events = ['x']) =>
    print({ events, pools: [{ pool, nodes }] });

  test.each([
    ['changes an earlier item', value([node('a', 'down'), b, c, d]), true],
    ['renames a later item', value([a, b, c, e]), true],
    ['appends an item', value([a, b, c, d, e]), true],
    ['removes a later item', value([a, b, c]), true],
    ['exchanges two earlier items', value([b, a, c, d]), true],
    ['appends to a list outside of the items', value([a, b, c, d], 'p', ['x', 'y']), true],
    [
      'appends again to a list in the item',
      value([a, b, { ...c, log: [...c.log, 'up'] }, d]),
      true,
    ],
    ['inserts an earlier item', value([e, a, b, c, d]), false],
    ['removes an earlier item', value([b, c, d]), false],
    ['exchanges the item with the next', value([a, b, d, c]), false],
    ['moves an earlier item to the end', value([b, c, d, a]), false],
    ['renames the item', value([a, b, { ...c, host: 'z' }, d]), false],
    ['changes another field of the item', value([a, b, { ...c, zone: 'y' }, d]), false],
    ['changes the enclosing item', value([a, b, c, d], 'q'), false],
  ])('after a write that %s', (_, later, stays) => {
    expect(staysConfirmed(value([a, b, node('c'), d]), value([a, b, c, d]), later)).toBe(stays);
  });
});

test('names the field that a merge would change instead, once the sections are reordered', () => {
  const file = (names: string, check: string) =>
    [...names].map((name) => `[${name}]\nid=${name}\nx=1\ny=1\nw=77\ncheck=${check}\n`).join('');
  const draft = new Draft(detail(file('abc', 'ok'), 1));
  draft.type(draft.text.replace('77', '0'));
  let held: HeldVersion | null = null;
  const write = (names: string) => {
    draft.latest = {
      theirs: detail(file(names, 'ok').replace(/(\[a\].*?check=)ok/s, '$1slow'), 2),
    };
    held = holdVersion(draft, held);
    return held && findDisplacedEdit(draft.text, held);
  };
  expect([write('abc'), write('cba')]).toEqual([null, { from: 'a.w', to: 'c.w' }]);
});

test('names the item that a merge would change instead, once the edited item has moved', () => {
  const file = (names: string[]) =>
    stringify({ routes: names.map((name) => ({ name, x: 1, y: 1, w: 1, z: 1 })) });
  const find = (...names: string[]) => {
    const draft = new Draft(detail(file(['a', 'b', 'c']), 1));
    draft.type(draft.text.replace(/(name: c.*?w: )1/s, '$10'));
    draft.latest = { theirs: detail(file(names), 2) };
    return findDisplacedEdit(draft.text, holdVersion(draft, null) as HeldVersion);
  };
  expect(find('c', 'a', 'b')).toEqual({ from: 'routes[c].w', to: 'routes[b].w' });
  expect([find('new', 'a', 'b', 'c'), find('a', 'b', 'renamed')]).toEqual([null, null]);
});

test('ends a confirmation if a parallel list or numbered properties are reordered', () => {
  const lists = (hosts: string) => JSON.stringify({ hosts: [...hosts], weights: [1, 77, 2] });
  expect(staysConfirmed(lists('abc'), lists('abd'), lists('abe'))).toBe(true);
  expect(staysConfirmed(lists('abc'), lists('abd'), lists('bae'))).toBe(false);
  const nodes = ([first, second]: string) =>
    `n1.host=${first}\nn1.w=77\nn1.z=x\nn2.host=${second}\n`;
  expect(staysConfirmed(nodes('ab'), nodes('cd'), nodes('dc'))).toBe(false);
});

test.each([
  [
    'YAML',
    '- methods:\n  - GET\n  name: a\n- methods:\n  - GET\n  name: b\n  limit:\n    n: 1\n    count: 77',
    [4, 6, 7],
  ],
  ['JSON', '[\n{\n"path": "/a",\n"x": 1,\n"limit": {\n"n": 1,\n"count": 77\n}\n}\n]', [2, 3, 5]],
  ['TOML', '[[r]]\nid = 1\n[[r]]\nid = 2\nx = 1\n[r.limit]\nn = 1\ncount = 77', [3, 4, 6]],
  ['properties', 'r[0].path=/a\nr[1].path=/b\nr[1].x=1\nr[1].host=h\nr[1].count=77', [2, 4]],
  [
    'XML',
    '<a>\n <r>\n  <n>a</n>\n </r>\n <r>\n  <n>b</n>\n  <x/>\n  <c>77</c>\n </r>\n</a>',
    [1, 2, 5, 6],
  ],
])('finds the lines that name the edited item in %s', (_, text, lines) => {
  const found = findItemLines(text.split('\n'), text.replace('77', '0').split('\n'));
  expect([...found].sort()).toEqual(lines);
});

test('lists the fields in the order of the value', () => {
  const file = (text: string, zone: string) =>
    JSON.stringify({
      zone,
      nodes: [1, 1, 1, 77, 1].map((w) => ({ conn: { host: text }, a: 1, b: 1, w })),
    });
  const names = review(file('a', 'x'), file('b', 'y')).fields.map((one) => one.split(/[.:]/)[0]);
  expect(names).toEqual(['zone', 'nodes[0]', 'nodes[1]', 'nodes[2]', 'nodes[3]', 'nodes[4]']);
});

test('lists a new section as one entry, and a field without a value', () => {
  expect(review('w=77\n', 'w=77\n[s]\na=1\n').fields).toEqual(['s: null > {a: 1}']);
  expect(review('w: 77\nb: 1\n', 'w: 77\nb: 2\nc:\n').fields).toEqual([
    'b: 1 > 2',
    'c: null > null',
  ]);
});

test('lists a removed item without the items that follow it, and a moved item once', () => {
  const list = (hosts: string) =>
    JSON.stringify({ w: 77, n: [...hosts].map((host) => ({ host })) });
  expect(review(list('abcd'), list('bcd')).fields).toEqual(['n[0]: {host: "a"} > null']);
  expect(review(list('abcd'), list('bcda')).fields).toEqual(['n[3]: {host: "a"} > moved']);
  expect(review('w=77\na=1\nb=2\nc=3', 'w=77\nb=2\nc=3\na=1').fields).toEqual([]);
});

test.each([
  '{"w":77,"db":{"password":"SECRET"}}',
  '{"w":77,"tokens":{"SECRET":"admin"}}',
  'w: 77\nurl: postgres://app:SECRET@db/app',
  'w 77\npassword SECRET',
  '<w>77</w>\n<property name="password" value="SECRET"/>',
  'w: 77\npem: |\n  -----BEGIN PRIVATE KEY-----\n  SECRETabcd\n  SECRET+=\n',
  'w: 77\nv: @x@\nsecrets:\n  db: SECRET',
  'w 77;\nsecrets {\n  db SECRET;\n}',
  'w: 77\nx: 1\npassword: ab #SECRET',
  'w: 77\nx: 1\npassword: &p SECRET\nlogin: *p',
  'w: 77\ntoken: a\nsigning: |\n  SECRETabcd\n  more\n',
])('masks the credential in %j', (text) => {
  const { fields } = review(
    text.replaceAll('SECRET', 'zzzold'),
    text.replaceAll('SECRET', 'zzznew'),
  );
  expect([fields.length > 0, fields.join()]).toEqual([true, expect.not.stringContaining('zzz')]);
});

test('shows the items of a list beside a password', () => {
  const file = (zone: string) => `w: 77\npassword: p\nzones:\n- ${zone}\n`;
  expect(review(file('east'), file('west')).fields).toEqual(['zones[0]: east > west']);
});

test('ends a confirmation whenever the edited item gets another name, but not another trace ID', () => {
  const file = (host: string, traceId = 'x', name = 'web') =>
    JSON.stringify({ name, nodes: [{ host, traceId, check: 'ok', w: 77 }] });
  expect(staysConfirmed(file('a'), file('b', 'y'), file('b', 'z'))).toBe(true);
  expect(staysConfirmed(file('a'), file('b', 'y'), file('c', 'y'))).toBe(false);
  expect(staysConfirmed(file('a'), file('b', 'y'), file('b', 'y', 'api'))).toBe(false);
});

test.each([
  '{"max_tokens":LIMIT,"w":77}',
  'max_tokens: LIMIT\nw: 77\n',
  'max_tokens = LIMIT\nw = 77\n',
])('shows the change of a number that is named like a credential in %j', (text) => {
  const { fields } = review(text.replace('LIMIT', '4096'), text.replace('LIMIT', '8192'));
  expect(fields).toEqual(['max_tokens: 4096 > 8192']);
});

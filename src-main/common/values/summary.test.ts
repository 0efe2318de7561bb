// @module-tag integration
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { ValueDecoder } from '#services/values/value-decoder.ts';
import { type Decoder, plainSummaryOf, summarize } from './summary.ts';

const decoder: Decoder = { decode: async () => [] };

function summaryOf(key: string, before: string | null, after: string | null) {
  const version = (value: string | null) =>
    value === null ? null : { key: Buffer.from(key), value: Buffer.from(value), decoder };
  return summarize(version(before), version(after));
}

it.each([
  ['2500', '9000', { left: '2500', right: '9000', lines: 1 }],
  [
    '{"a":1,"tries":3,"ms":1}',
    '{"a":1,"tries":5,"ms":2}',
    { left: 'tries: 3', right: '5', lines: 2 },
  ],
  ['{"id":9007199254740993}', '{"id":9007199254740992}', { right: '9007199254740992' }],
  [
    '{"read":{"ms":3},"write":{"ms":3}}',
    '{"read":{"ms":3},"write":{"ms":4}}',
    { left: 'write.ms: 3' },
  ],
  [
    '{"a":{"b":{"n":1}},"c":{"b":{"n":1}}}',
    '{"a":{"b":{"n":2}},"c":{"b":{"n":1}}}',
    { left: 'a.b.n: 1' },
  ],
  ['{"a":{"b":{"n":1}},"c":2}', '{"a":{"b":{"n":2}},"c":2}', { left: 'n: 1' }],
  ['{"to":[{"w":1},{"w":1}]}', '{"to":[{"w":1},{"w":5}]}', { left: 'to[1].w: 1', right: '5' }],
  ['{"allow":[1],"deny":[2,3]}', '{"allow":[1],"deny":[2,4]}', { left: 'deny[1]: 3', right: '4' }],
  ['{"a":{"n":1},"b":{}}', '{"a":{"n":1},"b":{"n":2}}', { left: null, right: 'b.n: 2' }],
  [
    'to:\n- id: a\n  w: 1\n# b\n- id: b\n  w: 1',
    'to:\n- id: a\n  w: 1\n# b\n- id: b\n  w: 2',
    { left: 'to[1].w: 1' },
  ],
  ['args:\n  - a\nn: 1', 'args:\n  - a\n  - b\nn: 1', { left: null, right: 'args[1]: b' }],
  ['[a]\nn=1\n[b]\nn=1', '[a]\nn=1\n[b]\nn=2', { left: 'b.n: 1', right: '2' }],
  ['a: 1\n', 'a: 1\nb: 2\n', { left: null, right: 'b: 2', lines: 1 }],
  [
    '{"a":{"port":80},"b":{"port":81}}',
    '{"a":{"port":81},"b":{"port":82}}',
    { left: 'a.port: 80', right: '81', lines: 2 },
  ],
  [
    '{"eu":{"on":true},"us":{"on":false}}',
    '{"eu":{"on":false},"us":{"on":true}}',
    { left: 'eu.on: true', right: 'false', lines: 2 },
  ],
  ['{"replicas":4}', '{"name":"x","replicas":9}', { left: 'replicas: 4', right: '9', lines: 2 }],
  ['- image: a\n', '- env: x\n  image: a\n', { left: null, right: 'env: x', lines: 1 }],
  ['a: {}\nz: 1', 'a:\n  b:\n    n: 3\nz: 1', { left: null, right: 'b: {n: 3}', lines: 1 }],
  ['a:\n  - x\nz: 1', 'a: []\nz: 1', { left: 'a[0]: x', right: null, lines: 1 }],
  ['{"a":null}', '{"a":{"n":3}}', { left: 'a: null', right: '{n: 3}', lines: 1 }],
  ['{"a":1}', '{"a":{}}', { left: 'a: 1', right: '{}', lines: 1 }],
  ['{"a":1}', '{"a":1,"b":[]}', { left: null, right: 'b: []', lines: 1 }],
  ['a:\n  n: 1', 'b:\n  n: 1', { left: 'a: {n: 1}', others: [{ right: 'b: {n: 1}' }] }],
  ['{"a":1,"b":2,"c":3}', '{"a":1,"c":3}', { left: 'b: 2', right: null, lines: 1 }],
  ['[main]\nhosts=a,b', '[main]\nhosts=a,c', { left: 'main.hosts: a,b', right: 'a,c' }],
  [
    'https://pay.example.com/v2?timeout=30',
    'https://pay.example.com/v2?timeout=90',
    { left: '…timeout=30', right: '…timeout=90' },
  ],
  ['{"city":"\\u5317"}', '{"city":"\\u4eac"}', { left: 'city: "北"', right: '"京"' }],
  ['{"password":"a","n":1}', '{"password":"a","n":2}', { left: 'n: 1', right: '2' }],
  [
    '{"at":"2026-12-29T05:14:53.657Z","queueDepth":8}',
    '{"at":"2026-12-29T05:15:01.790Z","queueDepth":13}',
    { left: 'queueDepth: 8', right: '13', lines: 2 },
  ],
  ['seenAt: 1798521293\nup: yes', 'seenAt: 1798521301\nup: no', { left: 'up: yes', lines: 2 }],
  ['bytes: 1798521293\nup: yes', 'bytes: 1798521301\nup: no', { left: 'bytes: 1798521293' }],
  ['ts: 1798521293000', 'ts: 1798521301000\ndraining: true', { right: 'draining: true' }],
  [
    '{"at":"2026-12-29T05:14:53Z"}',
    '{"at":"2026-12-29T05:15:01Z"}',
    { left: 'at: 05:14:53Z', right: '05:15:01Z', lines: 1 },
  ],
  ['at: 2026-12-29T05:14:53Z', 'at: 2026-12-30T05:15:01Z', { right: '2026-12-30T05:15:01Z' }],
])('summarises %j against %j', async (before, after, summary) => {
  expect(await summaryOf('/app', before, after)).toMatchObject(summary);
});

/** Prints a summary as a row does. */
async function rowOf(before: string, after: string, key = '/app') {
  const summary = await summaryOf(key, before, after);
  if (summary.isReformatted) return 'reformatted';
  const print = ({ left, right }: Pick<typeof summary, 'left' | 'right'>) =>
    left === null ? `+ ${right}` : right === null ? `− ${left}` : `${left} → ${right}`;
  const { brokenFormat, isMasked, maskedField, others = [] } = summary;
  const first = isMasked ? [maskedField, 'masked'].filter(Boolean).join(': ') : print(summary);
  return [...(brokenFormat ? [`not ${brokenFormat}`] : []), first, ...others.map(print)].join(
    ' · ',
  );
}

it.each([
  [
    '{"id":"7","uri":"/orders","priority":0,"status":1}',
    '{"status":0,"priority":0,"id":"7","uri":"/orders"}',
    'status: 1 → 0',
  ],
  ['{"n":[{"h":"a"},{"h":"b"}]}', '{"n":[{"h":"z"},{"h":"a"},{"h":"b"}]}', '+ n[0]: {h: "z"}'],
  [
    '{"n":[{"h":"a","w":1}]}',
    '{"n":[{"h":"z","w":1},{"w":2,"h":"a"}]}',
    'n[1].w: 1 → 2 · + n[0]: {h: "z", w: 1}',
  ],
  [
    '[{"host":"a","port":80,"w":1},{"host":"b","port":80,"w":1}]',
    '[{"host":"b","port":80,"w":1},{"host":"c","port":80,"w":1}]',
    '− [0]: {host: "a", port: 80, w: 1} · + [1]: {host: "c", port: 80, w: 1}',
  ],
  ['m: [a, b, c]', 'm: [b, c, a]', 'm[0]: a → m[2]: a'],
  ['w: [5, 1, 1, 1, 2]', 'w: [1, 1, 1, 1, 3]', 'w[0]: 5 → 1 · w[4]: 2 → 3'],
  ['{"a":"1"}', '{"a":1}', 'a: "1" → 1'],
  ["a: '1'", 'a: 1', 'a: "1" → 1'],
  ['a = "1"', 'a = 1', 'a: "1" → 1'],
  ['v: 1.10', 'v: 1.1', 'v: 1.10 → 1.1'],
  ['v = 0.10000000000000000001', 'v = 0.1', 'v: 0.10000000000000000001 → 0.1'],
  ['name: x\ndb:\n  port: 1\n  host: a\n', 'db:\n  host: a\n  port: 2\nname: x\n', 'port: 1 → 2'],
  ['h: "a"\nl: [a, b]\nport: 1\n', 'h: a\nl:\n- a\n- b\nport: 2\n', 'port: 1 → 2'],
  ['# db\nh: a # main\nport: 1\n', 'h: a\nport: 2\n', 'port: 1 → 2 · − # db · − # main'],
  ['h: "a # b"\nt: |\n  # c\nn: 1\n', 'n: 1\nt: "# c\\n"\nh: \'a # b\'\n', 'reformatted'],
  ['a.b=1\nc.d=2\ne.f=3\n', 'e.f=3\nc.d=9\na.b=1\n', 'c.d: 2 → 9'],
  ['url=http://a\nc.d=2\n', '#Mon\nc.d=9\nurl=http\\://a\n', 'c.d: 2 → 9 · + #Mon'],
  ['list=a,\\\n  b\nn=1', 'n=1\nlist=a,b', 'reformatted'],
  ['PORT=80\nexport H="a b"\n', 'export H="a b"\r\nPORT=80\r\n', 'reformatted'],
  [
    '[http]\n  [http.r1]\n    priority = 1\n  [http.r2]\n    priority = 1\n',
    '[http]\n  [http.r1]\n    priority = 1\n  [http.r2]\n    priority = 2\n',
    'r2.priority: 1 → 2',
  ],
  ['[[s]]\nh = "a"\n', '[[s]]\nh = "z"\n[[s]]\nh = "a"\n', '+ s[0]: {h: "z"}'],
  ['[db]\nhost = a b\nport = 1\n', '[db]\nport: 2\nhost=a b\n', 'db.port: 1 → 2'],
  ['d: &d {a: 1}\nx:\n  <<: *d\n  b: 2\n', 'd: {a: 1}\nx: {b: 2, a: 1}\n', 'reformatted'],
  ['kind: A\n', 'kind: B\n---\nkind: A\n', '+ [0]: {kind: B}'],
  ['f: |\n  a: 1\n  b: 2\nn: 1', 'f: |\n  b: 3\n  a: 1\nn: 1', 'f.b: 2 → 3'],
  [
    'f: |\n  a: 1\n  b: 2\nn: 1',
    'f: |\n  b: 2\n  a: 1\nn: 1',
    'f: "a: 1\\nb: 2\\n" → "b: 2\\na: 1\\n"',
  ],
  ['a: !Ref x', 'a: !Sub x', 'a: !Ref x → !Sub x'],
  ['a: 1\nb: [true, null]', 'b:\r\n  - True\r\n  - ~\r\na: 1\r\n', 'reformatted'],
  ['{"a":"\\u00e9"}', '{"a":"é"}', 'reformatted'],
  ['country: "NO"', 'country: NO', 'country: "NO" → NO'],
  ['build: "2024_01"', 'build: 2024_01', 'build: "2024_01" → 2024_01'],
  ['axis: "y"', 'axis: y', 'axis: "y" → y'],
  ['version: "2023-06-01"', 'version: 2023-06-01', 'version: "2023-06-01" → 2023-06-01'],
  ['vat:\n  "no": 25', 'vat:\n  no: 25', 'vat: "no": 25 → no: 25'],
  ['vat:\n  "se": 25', 'vat:\n  se: 25', 'reformatted'],
  ['a: !!int "1"', 'a: 1', 'reformatted'],
  ["A='$HOME'", 'A="$HOME"', `A: '$HOME' → "$HOME"`],
  ['d=C:\\\\x', 'd=C:\\x', 'd: C:\\\\x → C:\\x'],
  ['[m]\nskip-dns\nread only = a\n', '[m]\nread only=b\nskip-dns\n', 'm.read only: a → b'],
  ['[o]\nuse =\n  a>=1\n  b\nn = 1\n', '[o]\nn = 2\nuse =\n\ta>=1\n\tb\n', 'o.n: 1 → 2'],
  ['["--level=info"]', '["--level=warn"]', '[0]: "--level=info" → "--level=warn"'],
  ['[h."a:1"]\nx = 1\ny = 1', '[h."a:1"]\ny = 2\nx = 1', 'a:1.y: 1 → 2'],
  ['"a b" = 1\nn = 1', 'n = 2\n"a b" = 1', 'n: 1 → 2'],
  ['PORT=80 # public', 'PORT="80" # public', 'PORT: 80 → "80"'],
  ['A=a #b', 'A="a #b"', 'A: a → "a #b" · − #b'],
  // A password in another field masks none of these.
  ['[d]\npassword: p\nhost: a', '[d]\npassword: p\nhost: b', 'd.host: a → b'],
  ['password: p\nto: [a]', 'password: p\nto: [a, b]', '+ to[1]: b'],
  ['f: |\n  password: p\n  n: 1\n', 'f: |\n  password: p\n  n: 2\n', 'f.n: 1 → 2'],
  // These are compared by lines.
  ['weight=1&state=on', 'weight=1&state=off', 'weight=1&state=on → weight=1&state=off'],
  [
    'host=pg-primary sslmode=require',
    'host=pg-primary sslmode=disable',
    '…sslmode=require → …sslmode=disable',
  ],
  [
    'v: @x@\nread:\n  db:\n    port: 1\nwrite:\n  db:\n    port: 1',
    'v: @x@\nread:\n  db:\n    port: 1\nwrite:\n  db:\n    port: 2',
    'write.db.port: 1 → 2',
  ],
  ['if (a)\n  b()\n  c(1)', 'if (a)\nb()\n  c(2)', 'c(1) → c(2) · "  b()" → "b()"'],
  ['a: 1\na: 2\nb: 3', 'a: 1\na: 5\nb: 3', 'a: 2 → 5'],
  ['a=1\na=2', 'a=2\na=1', 'L1: a=1 → L2: a=1'],
  ['v: @x@\ndb:\n  port: 1', 'v: @x@\ndb:\n  port: 2', 'db.port: 1 → 2'],
  ['[a]\nn=1\n[a]\nm=1', '[a]\nn=1\n[a]\nm=2', 'a: m=1 → m=2'],
  ['{ // c\n"a": 1\n}', '{ // c\n"a": 2\n}', 'a: 1 → 2'],
  ['if (a)\n  b()\n  c()', 'if (a)\n  b()\nc()', '"  c()" → "c()"'],
  ['<a>\n  <b/>\n</a>', '<a>\r\n\t<b/>\r\n</a>', '"  <b/>" → "\\t<b/>"'],
  ['{"a":1}', "{'a':1}", `not JSON · {"a":1} → {'a':1}`],
  ['[1]', '[1,]', 'not JSON · [1] → [1,]'],
  ['<a>\n<b>1</b>\n</a>', '<a>\n<c/>\n<b>1</b>\n</a>', '+ <c/>'],
  [
    'n {\n  listen 80;\n}',
    'n {\n  root /a;\n  listen 81;\n}',
    'listen 80; → listen 81; · + root /a;',
  ],
  ['dGVzdDE=', 'dGVzdDI=', 'dGVzdDE= → dGVzdDI='],
])('describes only the real change from %j to %j', async (before, after, row) => {
  expect(await rowOf(before, after)).toBe(row);
});

it.each([
  ['{"ttl":30}', 'ttl: 30', 'not JSON · {"ttl":30} → ttl: 30'],
  ['{"up": true, "weight": 1}', "{'up': True, 'weight': 5}", 'not JSON · weight: 1 → 5'],
  ['{"a":1}', '{"a":2,}', 'not JSON · a: 1 → 2'],
  ['{"a":1}', '', 'not JSON · − {"a":1}'],
  ['\ufeff{"a":1}', '\ufeff{"a":2}', 'a: 1 → 2'],
  ['{"a":1,}', '{"a":1}', '{"a":1,} → {"a":1}'],
  ['host = "db1"', 'host = db1', 'not TOML · host: "db1" → db1'],
  ['a = {b = 1}', 'a = {b = 1,}', 'a = {b = 1} → a = {b = 1,}'],
  ['db:\n  a: 1\n  b: 2', 'db:\n  a: 1\n b: 2', 'not YAML · db: "  b: 2" → " b: 2"'],
  ['db:\n  a: 1\n  b: 2', 'db:\n  a: 1\n\tb: 2', 'not YAML · db: "  b: 2" → "\\tb: 2"'],
  ['a: x\nb: 1\n', 'a: x\n  b: 1\n', 'not YAML · a: "b: 1" → "  b: 1"'],
  ['a : x\nb : 1\n', 'a : x\n  b : 1\n', 'a : "b : 1" → "  b : 1"'],
  ['a: 1\nb: [2]', 'a: 1\nb: [2]\na: 3', 'not YAML · + a: 3'],
  ['a: !T\n  b: 1', 'a: !T\n  b: "1', 'not YAML · a.b: 1 → "1'],
  ['a: 1\n', 'a: 1\n---\n', '+ ---'],
  ['token: a\nb: 1', 'token: "a\nb: 1', 'not YAML · masked'],
  // These were never meant as TOML or YAML.
  ['server.port=8080', 'server.port=http', 'server.port: 8080 → http'],
  ['a: {{ .a }}', 'a: {{ .a }}\n{{- end }}', '+ {{- end }}'],
  ['Backup failed: disk', 'Backup failed: a: b', 'Backup failed: disk → a: b'],
  ['[s]\nworkers = 4', '[s]\nworkers = auto', 's.workers: 4 → auto'],
  ['since=2026-01-01\nn=1', 'since=never\nn=1', 'since: 2026-01-01 → never'],
  ['name="shop"', 'name="shop"\nhost=db', '+ host: db'],
  ['error: timeout', 'error: "a" not found', 'error: timeout → "a" not found'],
  ['db.host: pg\ncors: a', 'db.host: pg\ncors: *', 'cors: a → *'],
  ['Subject: hi\nFrom: a', 'Subject: Re: hi\nFrom: a', 'Subject: hi → Re: hi'],
  // At least one parser of settings reads these differently.
  ['db.host: pg\nn: 1', 'db.host: "pg"\nn: 1', 'db.host: pg → "pg"'],
  ['a.port=80\nb=pg', 'a.port="80"\nb=pg', 'a.port: 80 → "80"'],
  ['COLOR="#f00"', 'COLOR=#f00', 'COLOR: "#f00" → #f00'],
  ['a=x\nb=y', 'a=x \nb=y', '"a=x" → "a=x "'],
  ['A=x\nB=y', 'A = x\nB=y', 'A=x → A = x'],
  ['[s]\na=x\nb=y', '[s]\na=x\n  b=y', 's: "b=y" → "  b=y"'],
])('reports whether the write from %j to %j has broken the value', async (before, after, row) => {
  expect(await rowOf(before, after)).toBe(row);
});

it.each([
  ['/app.properties', 'a: x', 'a: "x"', 'a: x → "x"'],
  ['/app.yml', 'a: x', 'a: "x"', 'reformatted'],
  ['/app.yaml', 'a: x', 'a: *', 'not YAML · a: x → *'],
  ['/app.ini', 'port = 1', 'port = x', 'port: 1 → x'],
  ['/app.toml', 'port=1', 'port=x', 'not TOML · port: 1 → x'],
])('takes the format from the name %s', async (key, before, after, row) => {
  expect(await rowOf(before, after, key)).toBe(row);
});

it('does not call a compressed or binary copy of a value reformatted', async () => {
  const version = (value: Uint8Array) => ({ key: Buffer.from('/app'), value, decoder });
  const summaryTo = (value: Uint8Array) =>
    summarize(version(Buffer.from('{"n":1}')), version(value));
  const empty = { left: null, right: null, lines: 0 };
  expect(await summaryTo(gzipSync('{"n":1}'))).toEqual(empty);
  expect(await summaryTo(Buffer.from('81a16e01', 'hex'))).toEqual({
    ...empty,
    brokenFormat: 'JSON',
  });
});

it('puts an added item before the moves of a shuffled list', async () => {
  expect(await rowOf('a: [b, c, d, e, f, g]', 'a: [g, f, e, d, c, b, z]')).toMatch(
    /^\+ a\[6\]: z · /,
  );
});

it.each([
  ['DB_PASSWORD=p\nLEVEL=info', 'DB_PASSWORD=p\nLEVEL=debug', 'LEVEL: info → debug'],
  ['# token = ""\nn = 1', '# token = ""\nn = 2', 'n: 1 → 2'],
  ['{"password":"p"}', '{"password":"p","workers":4}', '+ workers: 4'],
  ['[a]\ntoken=p\nn=x', '[a]\ntoken=p', '− a.n: x'],
  [
    'auth.type=ldap\ntoken.ttl=30',
    'auth.type=oidc\ntoken.ttl=60',
    'auth.type: ldap → oidc · token.ttl: 30 → 60',
  ],
  ['jwt.token.header=A', 'jwt.token.header=X-Auth', 'jwt.token.header: A → X-Auth'],
  ['token.issuer=shop\nlisten 80', 'token.issuer=shop\nlisten 81', 'listen 80 → listen 81'],
  ['token.ci=f3a9c1d7', 'token.ci=0b5e77aa', 'token: masked'],
  [
    'auth.issuer=https://a/v1\npassword=p',
    'auth.issuer=https://b/v1\npassword=p',
    'auth.issuer: https://a/v1 → https://b/v1',
  ],
  [
    '[{"name":"symantec-secret","value":"off"}]',
    '[{"name":"symantec-secret","value":"on"}]',
    'value: "off" → "on"',
  ],
  ['{key: max_tokens, value: 100}', '{key: max_tokens, value: 200}', 'value: 100 → 200'],
  ['{key: password, value: 1234}', '{key: password, value: 4321}', 'password: masked'],
  ['{id: reset-password, text: Hi}', '{id: reset-password, text: Ho}', 'text: Hi → Ho'],
  ['- {name: token-service, n: 1}', '- {name: token-service, n: 2}', 'n: 1 → 2'],
  ['db: {password: a, n: 1}', 'db: {password: b, n: 2}', 'db.password: masked · n: 1 → 2'],
  ['a: {tokens: {one: 1}}', 'a: {tokens: {two: 1}}', 'a.tokens: masked'],
  ['a.tokens.one=x', 'a.tokens.one=y', 'a.tokens: masked'],
  ['URL=pg://a:b@h\nN=1', 'URL=pg://a:c@h\nN=1', 'URL: masked'],
  ['e: [{name: DB_PASS, value: a}]', 'e: [{name: DB_PASS, value: b}]', 'e[0].DB_PASS: masked'],
  ['users: []', 'users: [{name: a, password: b}]', 'users[0]: masked'],
  ['password: hunter2', 'pasword: hunter2', 'password: masked'],
  ['password: hunter2', 'pw: letmein', 'password: masked'],
  ['pw: hunter2', 'password: letmein', 'pw: masked'],
  ['URL=pg://a:letmein@h\nN=1', 'URL=pg://h\nN=1\nPW=letmein', 'URL: masked'],
  ['PASSWORD=hunter2\nN=1', 'PASSWORD=letmein\nN=1\nZONE=eu', 'PASSWORD: masked · + ZONE: eu'],
  ['USER=shop\nPASSWORD=letmein', 'USER=letmein\nPASSWORD=shop', 'USER: masked'],
  [
    'PASSWORD="hunter2"\nDSN=a/hunter2',
    'PASSWORD="letmein"\nDSN=a/letmein',
    'PASSWORD: masked · DSN: a/••• → a/•••',
  ],
  [
    'db:\n  password: Xk29fjQ7pLm4\nbackup: mysqldump -uroot -pXk29fjQ7pLm4 shop',
    'db:\n  password: Zr83mdW1cVb6\nbackup: mysqldump -uroot -pZr83mdW1cVb6 shop',
    'db.password: masked · backup: …-p••• shop → …-p••• shop',
  ],
  [
    'run: a letmein\ncredentials: {shop: letmein}',
    'run: b letmein\ncredentials: {shop: letmein}',
    'run: a ••• → b •••',
  ],
  ['requirepass letmein\nport 1', 'requirepass welcome\nport 1', 'masked'],
  ['requirepass letmein\nport 1', 'requirepass letmein\nport 2', 'port 1 → port 2'],
  ['run: server --auth letmein', 'run: server --auth welcome', 'run: masked'],
  [
    '[BasicAuth]\nuser002 = "letmein"',
    '[BasicAuth]\nuser002 = "welcome"',
    'BasicAuth.user002: masked',
  ],
  ['hook: https://a/send?key=letmein', 'hook: https://a/send?key=welcome', 'hook: masked'],
  [
    '<name>s3.secret.key</name>\n<value>one</value>',
    '<name>s3.secret.key</name>\n<value>two</value>',
    'masked',
  ],
  [
    '# Database\nport: 1\npassword: x',
    '# The database\nport: 1\npassword: x',
    '# Database → # The database',
  ],
  [
    'client_credentials: {prober: http_2xx}',
    'client_credentials: {prober: http_2xx}\nping: {prober: http_2xx}',
    '+ ping: {prober: http_2xx}',
  ],
  [
    '<allow_null_key>1</allow_null_key>',
    '<allow_null_key>0</allow_null_key>',
    '<allow_null_key>1</allow_null_key> → <allow_null_key>0</allow_null_key>',
  ],
  ['host: server001\npassword: x', 'host: server002\npassword: x', 'host: server001 → server002'],
  ['url: http://auth:8080', 'url: http://auth:9090', 'url: http://auth:8080 → http://auth:9090'],
  ['f: |\n  token=a\n  n=1\n', 'f: |\n  token=b\n  n=1\n', 'f.token: masked'],
])('judges each field of %j and %j by its own path and value', async (before, after, row) => {
  expect(await rowOf(before, after)).toBe(row);
});

it('names no field of a key that has a sensitive name', async () => {
  expect(await rowOf('shop: one', 'shop: two', '/db/passwords')).toBe('masked');
});

it('does not call a value reformatted if it is the same, or if its text is incomplete', async () => {
  expect(await summaryOf('/app', '{"a":1}', '{"a":1}')).toEqual({
    left: null,
    right: null,
    lines: 0,
  });
  const version = (last: string) => {
    const value = Buffer.from(`\x0a\x46${'\xff'.repeat(69)}${last}`, 'latin1');
    return { key: Buffer.from('/app'), value, decoder };
  };
  expect(await summarize(version('a'), version('b'))).toEqual({
    left: null,
    right: null,
    lines: 0,
  });
});

it.each([
  ['/db/password', 'one', 'two'],
  ['/db', 'TOKEN=a\nsalt one', 'TOKEN=a\nsalt two'],
  ['/db', '[credentials]\nshop=one', '[credentials]\nshop=two'],
  ['/db', '{"users":[]}', '{"users":[{"name":"a","password":"one"}]}'],
  ['/db', '{"tokens":[{"v":"one"}]}', '{"tokens":[{"v":"two"}]}'],
  ['/db', 'a: 1 # password: one', 'a: 1 # password: two'],
  [
    '/db',
    'k: |\n  -----BEGIN PRIVATE KEY-----\n  one',
    'k: |\n  -----BEGIN PRIVATE KEY-----\n  two',
  ],
  ['/db/password', 'one', null],
  ['/db', 'ts: 1798521293\ntoken: one', 'ts: 1798521301\ntoken: two'],
  ['/db', '{"tokens":{"one":{"n":1},"two":{"n":1}}}', '{"tokens":{"one":{"n":1},"two":{"n":2}}}'],
  ['/db', '{"密码":"one"}', '{"密码":"two"}'],
  ['/db', null, 'postgres://shop:one@db/shop'],
  ['/db', '{"password":"one"}', '{"password":"two"}'],
  ['/db', '{"credentials":{"shop":"one"}}', '{"credentials":{"shop":"two"}}'],
  ['/db', '{"pa\\u0073sword":"one"}', '{"pa\\u0073sword":"two"}'],
  ['/db', null, '{"url":"redis:\\/\\/shop:one@db"}'],
  ['/tls', '-----BEGIN PRIVATE KEY-----\none', '-----BEGIN PRIVATE KEY-----\ntwo'],
])('masks the credential in %s: %j against %j', async (key, before, after) => {
  expect(await summaryOf(key, before, after)).toMatchObject({
    left: null,
    right: null,
    isMasked: true,
  });
});

it.each([
  'v: @x@\nsecrets:\n  db: SECRET',
  '{{ if .a }}\nsecrets:\n# old\n  db: SECRET\n{{ end }}',
  'a: 1\na: 2\npassword:\n- SECRET',
  '[secrets]\ndb: SECRET\n[secrets]',
  'jwt:\n  secret: abc\n  key: |\n    AAAA\n    SECRET\n',
  'TOKEN=a\nstripe.key=SECRET',
  'TOKEN=a\nRUN=redis-server --requirepass SECRET',
  'args: [--password, SECRET]',
  'api:\n  key: SECRET',
  'acl {\n  tokens {\n    agent = "SECRET"\n  }\n}',
  'kind: Secret\ndata:\n  password: cA==\n  list: [SECRET]',
  'shared: &p SECRET\npassword: *p',
  'sessions: {token_1234SECRET: 1}',
  'tokens.SECRET=1',
  'KEY="-----BEGIN PRIVATE KEY-----\nSECRET=\n-----END PRIVATE KEY-----"',
  '{{ if .a }}\n- name: DB_PASSWORD\n  value: SECRET\n{{ end }}',
  'credentials:\n  prod: {alice: SECRET}',
  '{"db":{"port":1},"secrets":{"prod":{"db":"SECRET"}}}',
  '{"file":"password: p\\nsalt: SECRET\\n"}',
  'file: "password: p\\nsalt: SECRET\\n"',
  'TOKEN=a #SECRET',
  'n: SECRET.length\npassword: &p SECRET\nlogin: *p',
])('shows no part of the credential in %j', async (text) => {
  const version = (secret: string) =>
    text.replace('SECRET.length', String(secret.length)).replace('SECRET', secret);
  const summary = await summaryOf('/app', version('zzzold'), version('zzznewer'));
  expect(JSON.stringify(summary)).not.toContain('zzz');
  expect(summary.isMasked || summary.left === 'n: 6').toBe(true);
});

it.each([
  '[db]\npassword =\nSECRET',
  'key: SECRET # secret: rotate',
  'clients: {SECRET: admin}\ntoken: fixed',
  'alice SECRET',
  'alice SECRET\n',
])('hides the generated word in %j', async (text) => {
  const [before, after] = [
    text.replace('SECRET', 'Xk29fjQ7pLm4'),
    text.replace('SECRET', 'Zr83mdW1cVb6'),
  ];
  for (const other of [after, `${before}\n`]) {
    const row = await rowOf(before, other);
    expect(row).not.toMatch(/Xk29|pLm4|Zr83|cVb6/);
  }
  expect(await rowOf(before, after)).toContain('•••');
});

it('describes further changes, with timestamps last and without credentials', async () => {
  const text = (n: number) => `ts: 179852129${n}\na: ${n}\ntoken: t${n}\nb: ${n}`;
  expect(await summaryOf('/app', text(1), text(2))).toMatchObject({
    left: 'a: 1',
    lines: 4,
    others: [{ left: 'b: 1', right: '2' }, { left: 'ts: 1798521291' }],
  });
});

it('masks a changed credential in a Kubernetes object, but not its other fields', async () => {
  const version = (data: object) => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'db' }, data };
    const value = Buffer.from(JSON.stringify(object));
    return { key: Buffer.from('/db'), value, decoder: new ValueDecoder(null) };
  };
  const before = version({ password: 'one' });
  expect(await summarize(before, version({ password: 'two' }))).toMatchObject({ isMasked: true });
  const added = await summarize(before, version({ password: 'one', user: 'shop' }));
  expect(added.right).toBe('data.user: shop');
  const file = (n: number) => version({ app: `password=one\npool=${n}\n` });
  expect((await summarize(file(1), file(2))).left).toBe('data.app.pool: 1');
  const noted = (old: string) => version({ app: `a: 1\npassword: p # was ${old}\n` });
  expect(await summarize(noted('one'), noted('two'))).toMatchObject({ isMasked: true });
  const pem = (body: string) => version({ tls: `-----BEGIN PRIVATE KEY-----\n${body}\n` });
  expect(await summarize(pem('one'), pem('two'))).toMatchObject({ isMasked: true });
});

it('leaves a credential out of an added item of a Kubernetes object, and puts bookkeeping last', async () => {
  const version = (metadata: object, users: object[], status?: object) => {
    const object = { apiVersion: 'a.io/v1', kind: 'Db', metadata: { name: 'db', ...metadata } };
    const value = Buffer.from(JSON.stringify({ ...object, spec: { users }, status }));
    return { key: Buffer.from('/db'), value, decoder: new ValueDecoder(null) };
  };
  const annotations = { 'deployment.kubernetes.io/revision': '2' };
  const added = await summarize(version({}, []), version({}, [{ name: 'a', password: 'one' }]));
  expect(added.right).toBe('spec.users[0]: {name: a, …}');
  const variable = await summarize(version({}, []), version({}, [{ name: 'TOKEN', value: 'one' }]));
  expect(variable.right).toBe('spec.users[0]: {name: TOKEN, …}');
  expect(await summarize(version({}, []), version({ annotations }, [], { up: 1 }))).toEqual({
    left: null,
    right: 'status: {up: 1}',
    lines: 2,
  });
});

it("tells a Deployment's desired replicas from those of its status", async () => {
  const version = (desired: number, replicas?: number, image = 'web:1') => {
    const head = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' } };
    const template = { spec: { containers: [{ image }] } };
    const object = { ...head, spec: { replicas: desired, template }, status: { replicas } };
    const value = Buffer.from(JSON.stringify(object));
    return { key: Buffer.from('/web'), value, decoder: new ValueDecoder(null) };
  };
  expect((await summarize(version(2, 2), version(3, 2))).left).toBe('spec.replicas: 2');
  expect((await summarize(version(3, 3), version(3, 4))).left).toBe('status.replicas: 3');
  expect((await summarize(version(3), version(5))).left).toBe('spec.replicas: 3');
  expect((await summarize(version(3), version(3, undefined, 'web:2'))).left).toBe(
    'spec…image: web:1',
  );
  expect(await summarize(version(3), version(3, 3))).toEqual({
    left: null,
    right: 'status.replicas: 3',
    lines: 1,
  });
});

it('reports a value that no key decrypts as encrypted', async () => {
  const version = (data: string) => {
    const value = Buffer.from(`k8s:enc:aescbc:v1:key1:${data.repeat(32)}`);
    return { key: Buffer.from('/db'), value, decoder: new ValueDecoder(null) };
  };
  expect(await summarize(version('a'), version('b'))).toMatchObject({ isEncrypted: true });
  expect(await summarize(null, version('b'))).toMatchObject({ isEncrypted: true });
  const { key, value } = version('c'.repeat(4_096));
  expect(plainSummaryOf(key, { before: null, after: value })).toMatchObject({ isEncrypted: true });
});

const binary = (text: string) => Buffer.from(text, 'latin1');

it('does not guess an encoding for values that are not UTF-8', async () => {
  const version = (text: string) => ({ key: Buffer.from('/a'), value: binary(text), decoder });
  const summary = await summarize(version('Gr\xf6\xdfe'), version('\xc0\xa8\xc8\xc9'));
  expect(summary).toMatchObject({ left: null, right: null });
});

const passwordEntry = (value: string) => binary(`\x1a\x0d\x0a\x08password\x12\x01${value}`);
const packedSecret = (data: string) => gzipSync(`{"kind":"Secret","data":{"a":"${data}"}}`);

it.each([
  [
    'protobuf',
    binary('\x12\x02db\x40\x02'),
    binary('\x12\x02db\x40\x01'),
    { left: '8: 2', right: '1' },
  ],
  [
    'nested protobuf',
    binary('\x0a\x02\x10\x05'),
    binary('\x0a\x02\x10\x06'),
    { left: '1.2: 5', right: '6' },
  ],
  [
    'a password in protobuf',
    passwordEntry('a'),
    passwordEntry('b'),
    { left: null, isMasked: true },
  ],
  ['MessagePack', binary('\x81\xa1n\x01'), binary('\x81\xa1n\x02'), { left: 'n: 1', right: '2' }],
  ['gzip', gzipSync('{"n":1}'), gzipSync('{"n":2}'), { left: 'n: 1', right: '2' }],
  ['a Secret in gzip', packedSecret('eA=='), packedSecret('eQ=='), { left: null, right: null }],
])('summarises %s without a schema', async (_, before, after, expected) => {
  const version = (value: Uint8Array) => ({ key: Buffer.from('/tablet'), value, decoder });
  expect(await summarize(version(before), version(after))).toMatchObject(expected);
});

it.each([
  ['8080', '8080\n', '8080', '8080\n'],
  ['on ', 'on', 'on ', 'on'],
  ['a: 1\nb: 2\n', 'a: 1\nb: 2\r\n', '…b: 2\n', '…b: 2\r\n'],
  ['{"a":1}', '{"a":1}\n', '{"a":1}', '{"a":1}\n'],
  ['', ' ', null, ' '],
])('shows the final whitespace in which %j and %j differ', async (before, after, left, right) => {
  expect(await summaryOf('/a', before, after)).toEqual({ left, right, lines: 1, isText: true });
});

it('masks a credential that has gained a final newline', async () => {
  const summary = await summaryOf('/db/password', 'hunter2', 'hunter2\n');
  expect(summary).toMatchObject({ left: null, right: null, isMasked: true });
});

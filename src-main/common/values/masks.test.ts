/** Holds the values that stay readable and the credentials that stay hidden together, so that neither is traded for the other. */
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { HIDDEN } from './hidden-words.ts';
import { needsReveal, plainPreview } from './preview.ts';
import { plainSummaryOf } from './summary.ts';
import { drawOrdinaryValues } from './testing/ordinary-values.ts';

const ORDINARY = [1, 2, 3].map((seed) => drawOrdinaryValues(seededRandom(seed)));

/** A name, a known prefix or a command marks these, so any password is hidden, and the open value waits for Reveal. */
const NAMED: [key: string, value: string][] = [
  ['/app/db-password', 'SECRET'],
  ['/redis/auth', 'SECRET'],
  ['/app', '{"max_tokens":4096,"api_key":"SECRET"}'],
  ['/app', '{"plugins":{"key-auth":{"key":"SECRET"}}}'],
  ['/app', 'postgresql:\n  authentication:\n    superuser:\n      password: SECRET\n'],
  ['/app', '[minio]\nsecretAccessKey = "SECRET"\n'],
  ['/app', 'env:\n  - name: DB_PASSWORD\n    value: SECRET\n'],
  ['/app', 'LEVEL=info\nDB_PASS=SECRET\n'],
  ['/app', 'password=no,SECRET'],
  ['/app', 'password={}SECRET'],
  ['/app', 'password: 1 SECRET'],
  ['/app', 'ghp_0123456789SECRET'],
  ['/app', '{"stripe":"sk_live_0123456789SECRET"}'],
  ['/app', '{"header":"Bearer SECRET"}'],
  ['/app', 'postgres://shop:SECRET@db/shop'],
  ['/app', '{"dsn":"https://SECRET@sentry.example.test/4"}'],
  ['/app', '{"backup":"mysqldump -uroot -pSECRET shop"}'],
  ['/app', 'check: [redis-cli, -a, SECRET, ping]'],
  ['/app', 'probe = "curl -u ops:SECRET http://a"'],
  ['/app', '{"url":"jdbc:oracle:thin:scott/SECRET@db:1521/orcl"}'],
  ['/app', `run: deploy SECRET\n${'n: 1\n'.repeat(99)}password: SECRET`],
  ['/app', 'port 6379\nrequirepass SECRET'],
  ['/app', "<?php\ndefine('DB_PASSWORD', 'SECRET');"],
  ['/app', "<?php\ndefine( 'AUTH_KEY',  'SECRET' );"],
  ['/app', "<?php\n$cfg['Servers'][$i]['password'] = 'SECRET';"],
  ['/app', 'System.setProperty("db.password", "SECRET");'],
  ['/app', 'os.environ["API_TOKEN"] = "SECRET"'],
];

/** Only their look marks these, in lines of text or beside a named credential. They do not hide an open value. */
const UNNAMED: string[] = [
  '"admin" "SECRET"\n"shop" "fixed"\n',
  'shop.example.test {\n  basic_login {\n    alice SECRET\n  }\n}\n',
  '[users]\nadmin = SECRET, admin\nguest = guest\n',
  '[users]\nharry = SECRET\nsally = fixed\n',
  '# users\nalice: SECRET,user\nbob: other,admin',
  '[users]\nADMIN=SECRET, admin\n',
  'listening-port=3478\nlt-cred-mech\nuser=alice:SECRET\n',
  'sysLocation rack\nrocommunity SECRET default\n',
  'db:5432:shop:app:SECRET\ndb:5432:*:ro:fixed\n',
  'Server {\n  DigestLoginModule required\n  user_super="SECRET"\n  user_bob="fixed";\n};\n',
  'KafkaServer {\n  password="fixedOne9x"\n  user_alice="SECRET";\n};\n',
  'data:\n  users.txt: |\n    "admin" "SECRET"\n    "shop" "fixed"\n',
  `{"encrypt":"SECRET","pad":"${'x '.repeat(200)}","token":"fixed"}`,
];
const CHOSEN = ['letmeinnow', 'opensesame'];
const GENERATED = [
  ['Xk29fjQ7pLm4', 'Zr83mdW1cVb6'],
  ['hQzTrmWpLkxa', 'vNbqRtyKzmPw'],
  ['3f9a1c77d0e4c19a2b5e', '0b5e77aa41c6d2f8e913'],
  ['Kp7@xQ2&mZ9%', 'Vr4&nB8@kT3w'],
  ['Xk2!9fj*Q7p', 'm4%Tz#8Lq$2w'],
  ['wJalrXUtnFEMI/K7MDENG/bPxRfiCY9', 'je7MtGbClwBF+2Zp9Utk/h3yCo8nvb'],
];

/** Returns all that the lists show of a key: its preview, and the rows of its creation and of a change. */
function listRows(name: string, ...versions: string[]) {
  const key = Buffer.from(name);
  const [before, after] = versions.map((one) => Buffer.from(one)) as [Buffer, Buffer];
  return {
    preview: plainPreview(key, before),
    creation: plainSummaryOf(key, { before: null, after: before }),
    change: plainSummaryOf(key, { before, after }),
  };
}

function expectHidden(key: string, template: string, secrets: string[]): void {
  const versions = secrets.map((secret) => template.replaceAll('SECRET', () => secret));
  const rows = JSON.stringify(listRows(key, ...versions));
  for (const secret of secrets) {
    for (let at = 0; at + 4 <= secret.length; at++)
      expect(rows, secret).not.toContain(secret.slice(at, at + 4));
  }
}

it('has at least 100 ordinary values', () => {
  expect(Object.keys(ORDINARY[0] ?? {}).length).toBeGreaterThanOrEqual(100);
});

it.each(Object.keys(ORDINARY[0] ?? {}))('shows the ordinary value of %s', (key) => {
  const versions = ORDINARY.map((values) => values[key] as string);
  for (const [i, version] of versions.entries()) {
    const rows = listRows(key, version, versions.at(i - 1) as string);
    expect(rows.preview.kind, version).toBe('text');
    expect(JSON.stringify(rows)).not.toMatch(new RegExp(`${HIDDEN}|isMasked`));
    expect(needsReveal(Buffer.from(key), Buffer.from(version)), version).toBe(false);
  }
});

it.each(NAMED)('hides any credential in %s = %j, also when it is open', (key, template) => {
  for (const secrets of [CHOSEN, ...GENERATED.slice(0, 3)]) {
    expectHidden(key, template, secrets);
    const value = template.replaceAll('SECRET', secrets[0] as string);
    expect(needsReveal(Buffer.from(key), Buffer.from(value)), value).toBe(true);
  }
});

it.each(UNNAMED)('hides a generated password in the rows of %j', (template) => {
  for (const secrets of GENERATED) expectHidden('/app', template, secrets);
});

it('opens a value whose row hides a word only for its look', () => {
  const [key, value] = [Buffer.from('/log'), Buffer.from('Job 01HV8Z3K9QX7M2N4P6R8T0W1YB failed')];
  expect(plainPreview(key, value).text).toBe('Job ••• failed');
  expect(needsReveal(key, value)).toBe(false);
});

it.each([
  ['/db/password', 'SECRET'],
  ['/app', '{"password":SECRET}'],
  ['/app', 'env:\n  - name: DB_PASSWORD\n    value: "SECRET"\n'],
])('hides a PIN in %s = %j, although it is a short number', (key, template) => {
  expectHidden(key, template, ['4711', '90210']);
});

it.each([
  ['alice Summer202N', 'alice •••'],
  ['host server202N', 'host server2026'],
  ['to broker202N.eu:92', 'to broker2026.eu:92'],
  ['wait 15000Nms', 'wait 150006ms'],
])('prints %j beside a named credential as %j', (line, printed) => {
  const file = (digit: string) => `password=fixed\n${line.replace('N', digit)}\n`;
  expect(listRows('/app', file('6'), file('7')).change.left).toBe(printed);
});

// @module-tag integration
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { CAUSE_IDS, type Verdict } from '#contract/startup/verdict.ts';
import { inFull } from '#test/support/full.ts';
import { examineLog } from './examine.ts';
import { planFor } from './plan.ts';
import { readRecordings, recordedFormats, recordedLog } from './testing/recordings.ts';
import { causeOf, verdictOf } from './testing/written-logs.ts';

const SOUND = recordedLog('a sound start');
const FULL = recordedLog('a full disk');
const PORT = recordedLog('a port that another etcd uses');
const EXPIRED = recordedLog("a peer's expired certificate");
const TIME = '2026-03-04T05:06:07.123456789Z';

const linesOf = (log: string) => log.trimEnd().split('\n');
const eachLine = (change: (line: string) => string) => (log: string) =>
  `${linesOf(log).map(change).join('\n')}\n`;
const inJournal = (program: string) =>
  eachLine((line) => `Mar 04 05:06:07 cp-1 ${program}: ${line}`);
/** Moves all times of a log to another year, so that logs can be joined in any order. */
const inYear = (year: number, log: string) => log.replace(/"ts":"\d{4}/g, `"ts":"${year}`);

const reversed = (log: string) => linesOf(log).reverse().join('\n');
const cutAt = (width: number) => (log: string) =>
  log.replaceAll('\t', '  ').replace(new RegExp(`(.{${width}})(?=.)`, 'g'), '$1\n');

/** These change the lines' order, their ends or their characters. */
const REARRANGED: Record<string, (log: string) => string> = {
  'with the newest line first': reversed,
  'after a terminal wrapped them': cutAt(80),
  'after a terminal wrapped them and trimmed their ends': (log) =>
    cutAt(132)(inJournal('etcd[812]')(log)).replace(/ +$/gm, ''),
  'after an editor wrapped and quoted them': (log) =>
    log
      .replaceAll('\t', '  ')
      .replace(/(?=.{101})(.{1,100}|\S+) /g, '$1\n')
      .replace(/^/gm, '> '),
  'from journalctl -r in a terminal': (log) => cutAt(120)(inJournal('etcd[812]')(reversed(log))),
  'after grep coloured them': (log) =>
    log.replace(/fatal|panic|failed|error/g, '\x1b[01;31m\x1b[K$&\x1b[m\x1b[K'),
  'with the line numbers of grep': (log) =>
    linesOf(log)
      .map((line, index) => `${index + 1}:${line}`)
      .join('\n'),
};

describe.each(recordedFormats())('the recorded logs of etcd %s', (format) => {
  const recordings = Object.entries(readRecordings(format));
  const expected = Object.fromEntries(recordings.map(([name, { cause }]) => [name, cause]));
  const sound = recordedLog('a sound start', format);
  const causes = async (change: (log: string) => string) => {
    const found = recordings.map(async ([name, { log }]) => [name, await causeOf(change(log))]);
    return Object.fromEntries(await Promise.all(found));
  };

  const tier = format === '3.7-json' ? {} : inFull;

  test('name their causes', async () => {
    expect(await causes((log) => log)).toEqual(expected);
  });

  test('name their causes after a sound start and a shutdown', tier, async () => {
    const before = recordedLog('a sound start and a shutdown', format);
    expect(await causes((log) => before + log)).toEqual(expected);
  });

  test('name no cause for a sound start, wherever it is cut', inFull, async () => {
    const lines = linesOf(sound);
    for (let count = 2; count < lines.length; count++) {
      const { verdicts } = await examineLog([Buffer.from(lines.slice(0, count).join('\n'))]);
      expect(verdicts[0]?.cause ?? null).toBeNull();
    }
  });

  test('count as one start each', tier, async () => {
    for (const [name, { log }] of recordings) expect((await verdictOf(log)).starts, name).toBe(1);
  });

  test.each(Object.entries(REARRANGED))('name their causes %s', inFull, async (_, rearrange) => {
    expect(await causes(rearrange)).toEqual(expected);
  });

  test('are not blamed once a sound start follows', tier, async () => {
    expect(new Set(Object.values(await causes((log) => log + sound)))).toEqual(new Set([null]));
  });
});

test('etcd 3.4 is understood in the journal, where its lines have no level', async () => {
  const withoutLevel = eachLine((line) => line.replace(/^.*? [A-Z] \| [\w/]+: /, ''));
  for (const [name, { cause, log }] of Object.entries(readRecordings('3.4-text'))) {
    expect(await causeOf(inJournal('etcd[812]')(withoutLevel(log))), name).toBe(cause);
  }
});

const LAYOUTS: Record<string, (log: string) => string | Uint8Array> = {
  journalctl: (log) => `-- Logs begin at Tue 2026-03-03 --\n${inJournal('etcd[812]')(log)}`,
  'journalctl -o short-iso': eachLine((line) => `2026-03-04T05:06:07+0100 cp-1 etcd[8]: ${line}`),
  'journalctl -o json': eachLine((MESSAGE) =>
    JSON.stringify({ PRIORITY: '6', MESSAGE, _HOSTNAME: 'cp-1', SYSLOG_IDENTIFIER: 'etcd' }),
  ),
  'journalctl -o json with colours': eachLine((line) =>
    JSON.stringify({ MESSAGE: [...Buffer.from(`\x1b[31m${line}\x1b[0m`)] }),
  ),
  'a syslog without process IDs': inJournal('etcd'),
  'kubectl --prefix --timestamps': eachLine((line) => `[pod/etcd-cp-1/etcd] ${TIME} ${line}`),
  'kubectl --timestamps': eachLine((line) => `${TIME} ${line}`),
  'a CRI file': eachLine((line) => `${TIME} stderr F ${line}`),
  "Docker's JSON file": eachLine((line) => JSON.stringify({ log: `${line}\n`, time: TIME })),
  'Docker Compose with colours': eachLine((line) => `\x1b[36metcd-1  | \x1b[0m${line}`),
  'colours without their escape character': eachLine((line) => `[38;5;6m${line}[0m`),
  'a forum with typographic quotes': (log) => log.replace(/"([^"\\\n]*)"(?=[:,}])/g, '“$1”'),
  'a Windows editor': (log) => `\ufeff${log.replaceAll('\n', '\r\n')}`,
  'UTF-16': (log) => Buffer.from(`\ufeff${log.replaceAll('\n', '\r\n')}`, 'utf16le'),
  'big-endian UTF-16 without a BOM': (log) => Buffer.from(log, 'utf16le').swap16(),
  gzip: (log) => gzipSync(log),
  'joined gzip files': (log) =>
    Buffer.concat([gzipSync(log.slice(0, 99)), gzipSync(log.slice(99))]),
  'a file that begins in the middle of a line': (log) => log.slice(70),
  'a file with zero bytes after a power failure': (log) => '\0'.repeat(40_000) + log,
};

test.each(Object.entries(LAYOUTS))('reads the layout of %s', async (_, layout) => {
  const logs = {
    'database-damaged': recordedLog('a truncated database'),
    'port-in-use': PORT,
    'wal-damaged': recordedLog('an overwritten WAL record', '3.4-text'),
    'certificate-expired': recordedLog("a peer's expired certificate", '3.6-console'),
  };
  for (const [id, log] of Object.entries(logs)) {
    const plain = await verdictOf(FULL + log);
    const verdict = await verdictOf(layout(FULL + log));
    expect(verdict).toMatchObject({ member: plain.member, version: plain.version });
    expect(verdict.cause).toMatchObject({ id, quote: { text: plain.cause?.quote.text } });
  }
});

describe.each(Object.entries(REARRANGED))('a log %s', (_, rearrange) => {
  test.each([
    ['port-in-use', PORT],
    ['certificate-file', recordedLog('a missing certificate file')],
    ['wal-damaged', recordedLog('an overwritten WAL record', '3.4-text')],
    ['certificate-expired', recordedLog("a peer's expired certificate", '3.6-console')],
  ])('has one start with the cause %s', async (id, log) => {
    expect(await verdictOf(rearrange(log))).toMatchObject({ starts: 1, cause: { id } });
  });
});

describe('a log with the newest line first', () => {
  test('is judged by its newest start, and quoted with the line numbers of the file', async () => {
    const log = reversed(inYear(2020, FULL) + PORT);
    const { cause, starts } = await verdictOf(log);
    expect({ id: cause?.id, starts }).toEqual({ id: 'port-in-use', starts: 2 });
    expect(linesOf(log)[(cause?.quote.line ?? 0) - 1]).toContain('"level":"fatal"');
    expect(await causeOf(reversed(inYear(2020, FULL) + SOUND))).toBeNull();
  });

  test('is recognised without times', async () => {
    const log = reversed(PORT.replace(/"ts":"[^"]*",/g, ''));
    expect(await verdictOf(log)).toMatchObject({ starts: 1, cause: { id: 'port-in-use' } });
  });

  test('is read only up to a limit, with a note', async () => {
    const older = `{"level":"info","msg":"${'x'.repeat(10_000)}"}\n`.repeat(500);
    expect(await examineLog([Buffer.from(`${reversed(PORT)}\n${older}`)])).toMatchObject({
      verdicts: [{ cause: { id: 'port-in-use' } }],
      notes: [{ ref: { id: 'startup.onlyNewest' } }],
    });
  });
});

test.each([
  ['jq', (line: string) => JSON.stringify(JSON.parse(line), null, 2)],
  ['a CSV export', (line: string) => `1772600767,"${line.replaceAll('"', '""')}"`],
])('reads the output of %s', async (_, change) => {
  const verdict = await verdictOf(eachLine(change)(PORT));
  expect(verdict).toMatchObject({ starts: 1, cause: { id: 'port-in-use' } });
});

test('gives the same result however the input is divided', async () => {
  const bytes = gzipSync(Buffer.from(`\ufeff${FULL.replaceAll('\n', '\r\n')}`, 'utf16le'));
  const singly = await examineLog([...bytes].map((byte) => Uint8Array.of(byte)));
  expect(singly).toEqual(await examineLog([Buffer.from(FULL)]));
});

test('quotes the fatal line with its number, and describes the last start', async () => {
  const log = inYear(2020, PORT) + FULL;
  const verdict = await verdictOf(log);
  const line = linesOf(log).findIndex((text) => text.includes('"failed to create WAL"')) + 1;
  expect(verdict).toMatchObject({ member: 'm0', version: '3.7.4', starts: 2, outcome: 'failed' });
  expect(verdict.firstLine).toBe(linesOf(log).findLastIndex((text) => /Running: /.test(text)) + 1);
  expect(verdict.cause?.quote).toEqual({
    line,
    text: expect.stringMatching(/^\{"level":"panic".*"error":"no space left on device"\}$/),
    message: 'failed to create WAL: no space left on device',
  });
});

test('names the cause of a line that was cut off', async () => {
  expect(await causeOf(PORT.slice(0, PORT.lastIndexOf('in use') + 6))).toBe('port-in-use');
});

test('does not take a stack trace with long lines for a wrapped line', async () => {
  const log = [
    '2026-03-04 05:06:07.123456 I | etcdmain: etcd Version: 3.4.23',
    'panic: runtime error: index out of range',
    `go.etcd.io/bbolt.(*Cursor).search(${'0xc000000000, '.repeat(5)}0x0)`,
    '\t/go/pkg/mod/go.etcd.io/bb',
  ];
  expect(await causeOf(log.join('\n'))).toBe('database-damaged');
});

// etcd 3.5 wrote these messages when it was started with the wrong settings.
test.each([
  ['flag-invalid', 'fatal', 'discovery failed', 'unexpected TLS cipher suite "FOO"'],
  ['flag-invalid', 'fatal', 'failed to list data directory', 'readdirent /a.yml: not a directory'],
  ['flag-invalid', 'error', 'problem loading JWT options', 'open /jwt: no such file or directory'],
  ['permission-denied', 'error', 'problem loading JWT options', 'open /jwt: permission denied'],
  ['certificate-file', 'fatal', 'listener failed', 'open /tls/server: no such file or directory'],
])('gives the cause %s for the %s line "%s"', async (id, level, msg, error) => {
  const line = (fields: object) =>
    `${JSON.stringify({ ...fields, caller: 'etcdmain/etcd.go:1' })}\n`;
  const exit = { level: 'fatal', msg: 'discovery failed', error: 'auth: invalid auth options' };
  const log = line({ level, msg, error }) + (level === 'fatal' ? '' : line(exit));
  expect(await causeOf(log)).toBe(id);
});

test('names a wrong log level, although etcd then panics before its first line', async () => {
  const log = 'panic: unrecognized level: "loud"\n\ngo.etcd.io/etcd/server/v3/main.go:31\n';
  expect(await causeOf(log)).toBe('flag-invalid');
});

test('shows the last errors of an unknown failure, and does not blame the noise before it', async () => {
  const crash = 'panic: something new\n';
  const verdict = await verdictOf(recordedLog('two of three members down') + crash);
  expect(verdict).toMatchObject({ outcome: 'failed', cause: null });
  expect(verdict.lastErrors.at(-1)?.text).toBe('panic: something new');
  expect(verdict.unknownFatal?.text).toBe('panic: something new');
  expect(verdict.lastErrors.length).toBeLessThan(5);
});

test('shows an unknown fatal line of the previous start only until the member is ready', async () => {
  const crash = `${SOUND}panic: something new\n`;
  const begun = await verdictOf(crash + linesOf(SOUND).slice(0, 4).join('\n'));
  expect(begun.unknownFatal?.text).toBe('panic: something new');
  expect((await verdictOf(crash + SOUND)).unknownFatal).toBeNull();
});

test('mentions the previous failure if the last start has only begun', async () => {
  const verdict = await verdictOf(FULL + linesOf(SOUND).slice(0, 4).join('\n'));
  expect(verdict).toMatchObject({ cause: null, earlierCause: { id: 'disk-full' } });
});

describe('a member that serves', () => {
  const rejections = linesOf(inYear(2100, EXPIRED)).filter((line) =>
    line.includes('rejected conn'),
  );

  test('is not blamed for single rejections, a peer that is down, or the keys of a client', async () => {
    const down = linesOf(recordedLog('two of three members down')).filter((l) => /prober/.test(l));
    const request = 'key:"panic: no space left on device" etcd Version: 1';
    const slow = JSON.stringify({ level: 'warn', msg: 'apply request took too long', request });
    const noise = [...down, ...down, ...rejections.slice(0, 2), slow].join('\n');
    expect(await verdictOf(SOUND + noise)).toMatchObject({ outcome: 'serving', cause: null });
  });

  test('has a cause while it keeps rejecting certificates, but not long afterwards', async () => {
    const log = `${SOUND}${rejections.join('\n')}\n`;
    const cause = { id: 'certificate-expired' };
    expect(await verdictOf(log)).toMatchObject({ outcome: 'serving', cause });
    const later = '{"level":"info","ts":"2101-01-01T00:00:00Z","msg":"finished compaction"}';
    expect(await causeOf(log + later)).toBeNull();
  });
});

test('judges each member of an interleaved log', async () => {
  const members = [SOUND, PORT].map((log, i) => linesOf(log).map((line) => `etcd-${i} | ${line}`));
  const mixed = members[0]?.flatMap((line, i) => [line, ...(members[1]?.slice(i, i + 1) ?? [])]);
  const { verdicts } = await examineLog([Buffer.from(mixed?.join('\n') ?? '')]);
  expect(verdicts).toMatchObject([
    { source: 'etcd-0', outcome: 'serving', cause: null },
    { source: 'etcd-1', cause: { id: 'port-in-use' } },
  ]);
});

test('ignores the errors of other programs in a syslog, but not a kill of etcd', async () => {
  const etcd = inJournal('etcd[812]')(SOUND);
  const other = inJournal('proxy[9]')('panic: listen tcp :80: bind: address already in use');
  const kill = (name: string) => inJournal('kernel')(`Out of memory: Killed process 812 (${name})`);
  expect(await causeOf(etcd + other + kill('java'))).toBeNull();
  expect(await causeOf(etcd + other + kill('etcd'))).toBe('out-of-memory');
});

// These lines are written after the source of k3s, systemd and etcd, because they cannot be provoked here.
describe('the programs around etcd', () => {
  const k3s = (level: string, text: string) => `time="${TIME}" level=${level} msg="${text}"\n`;
  const begin = k3s('info', 'Starting k3s v1.31.4+k3s1 (a562d090)');
  const kubelet = 'E0304 05:06:07.123456 812 kubelet.go:1] write /var/x: no space left on device\n';

  test.each([
    [null, begin + SOUND + kubelet],
    ['certificate-expired', begin + EXPIRED + kubelet + k3s('fatal', 'context deadline exceeded')],
    [
      'port-in-use',
      begin + k3s('fatal', 'starting etcd: listen tcp :2380: bind: address already in use'),
    ],
    [
      'address-changed',
      begin +
        SOUND +
        k3s(
          'info',
          'Failed to test data store connection: this server is a not a member of the etcd cluster.',
        ),
    ],
    [
      'launch-failed',
      `${FULL}etcd.service: Failed at step EXEC spawning /usr/bin/etcd: Permission denied`,
    ],
    [
      'unsupported-platform',
      'etcd on unsupported platform without ETCD_UNSUPPORTED_ARCH=arm64 set',
    ],
  ])('give the cause %s', async (id, log) => {
    expect(await causeOf(inJournal('k3s[812]')(log))).toBe(id);
  });
});

test.each([
  ['member-id-missing', 'Error: bad member ID arg (strconv.ParseUint: parsing "": invalid syntax)'],
  ['name-unresolved', 'etcd 05:07:07.12 ERROR ==> Headless service domain does not have an IP'],
])("gives the cause %s if Bitnami's script exits before etcd starts", async (id, line) => {
  const log = `etcd 05:06:07.12 INFO  ==> Initializing etcd\n${line}\n`;
  expect(await verdictOf(log)).toMatchObject({ outcome: 'failed', cause: { id } });
});

test('names v2 data in an excerpt that ends before the fatal line', async () => {
  const line = '{"level":"error","caller":"etcdserver/a.go:1","msg":"illegal v2store content"}';
  expect(await causeOf(line)).toBe('v2-data');
});

test('names an expired certificate in lines that a pager has cut off', async () => {
  const log = recordedLog("a peer's expired certificate", '3.4-text');
  expect(await causeOf(log.replace(/has expired.*/g, 'has exp>'))).toBe('certificate-expired');
});

test('escapes the control characters of a quoted line and of a name', async () => {
  const log = PORT.replaceAll('listen tcp', '\x1b]0;title\x07\u202e\x9b').replaceAll(
    '=m1',
    '=\x1bc',
  );
  const { cause, member } = await verdictOf(log);
  expect(cause?.quote.text).toContain('\\x1b]0;title\\x07\\xe2\\x80\\xae\\xc2\\x9b');
  expect(member).toBe('\\x1bc');
});

test.each([
  ['an empty file', '', 'notALog'],
  ["another program's log", 'open() "/srv/www" failed (13: Permission denied)', 'notALog'],
  ['a zip file', 'PK\x03\x04', 'otherFormat'],
  ['a binary journal', 'LPKSHHRH', 'binaryJournal'],
])('has no verdict for %s', async (_, input, id) => {
  const report = await examineLog([Buffer.from(input)]);
  expect(report).toMatchObject({ verdicts: [], notes: [{ ref: { id: `startup.${id}` } }] });
});

test.each([
  ['incomplete', gzipSync(FULL + SOUND).subarray(0, -200)],
  ['outOfOrder', Buffer.from(SOUND + inYear(2020, FULL))],
  ['longLines', Buffer.from(`${'x'.repeat(200_000)}\n${FULL}`)],
])('adds the note %s to a verdict', async (id, input) => {
  const report = await examineLog([input]);
  expect(report).toMatchObject({ verdicts: [{}], notes: [{ ref: { id: `startup.${id}` } }] });
});

test('keeps a cause that many lines of noise precede and follow', async () => {
  const noise = '{"level":"info","msg":"finished scheduled compaction"}\n'.repeat(20_000);
  const fatal = linesOf(FULL).find((line) => line.includes('"level":"panic"'));
  expect(await causeOf(SOUND + noise)).toBeNull();
  expect(await causeOf(`${SOUND}${noise}${fatal}\n${noise}`)).toBe('disk-full');
});

describe('a plan', () => {
  const idsOf = ({ steps }: Verdict) => steps.map(({ id }) => id);

  test('saves first, and removes or empties nothing before the quorum and a backup', () => {
    for (const cause of CAUSE_IDS) {
      for (const membership of ['single', 'cluster', 'unknown'] as const) {
        const steps = planFor(cause, {
          member: 'm0',
          membership,
          outcome: 'failed',
          isLocal: false,
        });
        const ids = steps.map(({ id }) => id).join(' ');
        expect(ids).toMatch(/^(save|keep)-data /);
        expect(ids.replace(/find-quorum save-backup.*/, '')).not.toMatch(
          /remove-member|start-empty/,
        );
        const restores = steps.filter(({ id }) => /restore|last-resort/.test(id));
        expect(restores.filter(({ loses }) => loses !== 'writes')).toEqual([]);
      }
    }
  });

  test('restores a member only if the log proves that it is alone', async () => {
    const damaged = recordedLog('a zeroed page in the database');
    const single = await verdictOf(recordedLog('a sound start and a shutdown') + damaged);
    expect(idsOf(single)).toEqual([
      'save-data',
      'fix',
      'confirm-single',
      'restore-backup',
      'verify',
    ]);
    expect(idsOf(await verdictOf(SOUND + damaged))).not.toContain('restore-backup');
    const unknown = await verdictOf(damaged);
    expect(unknown.membership).toBe('unknown');
    expect(unknown.steps.find(({ id }) => id === 'restore-backup')?.isFallback).toBe(true);
  });
});

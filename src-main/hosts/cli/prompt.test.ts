import { Readable } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import { UsageError } from './output/output.ts';
import { requireConsent } from './prompt.ts';

const PLAN = 'Would compact\n';
const WINDOWS_APP = { platform: 'win32', versions: { electron: '45.0.0' } };

afterEach(() => void vi.unstubAllGlobals());

/** Replaces members of `process`, and returns the consent with the messages that it prints. */
function consentIn(members: Record<string, unknown>, flags: { yes?: true } = {}) {
  const properties = Object.entries(members).map(([name, value]) => [name, { value }]);
  vi.stubGlobal('process', Object.create(process, Object.fromEntries(properties)));
  const output = { out: vi.fn(), err: vi.fn(), write: vi.fn() };
  return {
    consent: requireConsent({ plan: PLAN, question: 'This compacts prod.' }, flags, output),
    printed: output.err.mock.calls,
  };
}

function terminal(reply: string) {
  return { stdin: Object.assign(Readable.from([reply]), { isTTY: true }), stderr: { isTTY: true } };
}

test.each([
  ['the installed command line on Windows', { ...terminal('yes\n'), ...WINDOWS_APP }],
  ['that command line and no input', { ...terminal(''), stdin: {}, ...WINDOWS_APP }],
])('shows the plan and requires --yes on a terminal with %s', async (_, members) => {
  const { consent, printed } = consentIn(members);
  await expect(consent).rejects.toBeInstanceOf(UsageError);
  await expect(consent).rejects.toMatchObject({ hint: 'add --yes to confirm' });
  expect(printed).toEqual([[`${PLAN}This compacts prod.\n`]]);
  await expect(consentIn(members, { yes: true }).consent).resolves.toBeUndefined();
});

test.each([{}, WINDOWS_APP, { stderr: { isTTY: true } }])(
  'requires --yes in a script (%j)',
  async (runtime) => {
    const script = { stdin: {}, stderr: {}, ...runtime };
    await expect(consentIn(script).consent).rejects.toBeInstanceOf(UsageError);
    const { consent, printed } = consentIn(script, { yes: true });
    await consent;
    expect(printed).toEqual([]);
  },
);

test('ends the line of the question after Ctrl-D', async () => {
  const { consent, printed } = consentIn(terminal(''));
  await expect(consent).rejects.toMatchObject({ code: 'Cancelled' });
  expect(printed.join('')).toMatch(/\(yes\/no\) \n$/);
});

test('continues only if the reply is yes', async () => {
  await consentIn(terminal('yes\n')).consent;
  for (const reply of ['no\n', '\n', '']) {
    await expect(consentIn(terminal(reply)).consent).rejects.toMatchObject({ code: 'Cancelled' });
  }
});

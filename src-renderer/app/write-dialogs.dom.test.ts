import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { WriteOutcome } from '#contract/errors.ts';
import { inFull } from '#test/support/full.ts';
import { settled, until } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { readSources } from '#testing/sources.ts';
import type { WriteDialogCase } from './testing/dialog-case.ts';
import { WRITE_DIALOGS } from './testing/write-dialogs.ts';

/** Components that frame the dialogs in the table, or that only fill in such a frame. */
const FRAMES = [
  'components/operations/ChangeDialog.svelte',
  'components/overlays/FormDialog.svelte',
  'components/overlays/WriteDialog.svelte',
  'views/overview/members/MembersSection.svelte',
  'views/users/index.svelte',
];

/** Dialogs that change no cluster, or that close before their write starts. */
const WITHOUT_WRITE = [
  'app/ShortcutSheet.svelte',
  'app/clusters/ConnectionDialog.svelte',
  'app/clusters/GuardDialog.svelte',
  'app/clusters/StopClusterDialog.svelte',
  'app/connect/PluginOutputDialog.svelte',
  'app/connect/SshQuestionDialog.svelte',
  'app/secrets/SecretsDialog.svelte',
  'app/settings/AboutDialog.svelte',
  'app/settings/DiagnosticsDialog.svelte',
  'app/settings/SettingsDialog.svelte',
  'app/snapshots/OpenSnapshotDialog.svelte',
  'components/kubernetes/ManifestsDialog.svelte',
  'views/keys/transfer/ExportDialog.svelte',
  'views/overview/examine-log/ExamineLogDialog.svelte',
  'views/overview/examine-log/ExitDialog.svelte',
  'views/overview/members/StartMemberDialog.svelte',
  'views/overview/upgrade/UpgradeDialog.svelte',
  'views/storage/HashDialog.svelte',
  'views/storage/backups/RestoreInPlaceDialog.svelte',
  'views/storage/backups/ScheduleDialog.svelte',
  'views/watch/notifications/RulesDialog.svelte',
];

const CAUSE = 'The disk is full.';

/** Submits a dialog, and returns it with a function that fails its request. */
async function submitted({ submit, request }: WriteDialogCase) {
  const fake = new FakeClient();
  const dialog = await submit(fake);
  const sent = await until(
    () => [...fake.calls, ...fake.streams].findLast(({ name }) => name === request),
    request,
  );
  const fail = (outcome: WriteOutcome) => {
    const error = ContractCallError.from({ code: 'NoSpace', message: CAUSE, outcome });
    if ('reject' in sent) sent.reject(error);
    else sent.end(error);
    return settled();
  };
  return { ...dialog, fail };
}

describe.each(WRITE_DIALOGS)('$report', (dialogCase) => {
  test('shows its failure in the open dialog, without a toast', async () => {
    const { app, view, fail } = await submitted(dialogCase);
    await fail('notApplied');
    expect(view.textContent).toContain(CAUSE);
    expect(view.textContent).not.toContain('may have been applied');
    expect(app.toasts.current).toBeNull();
  });

  test('reports its failure in one toast if the dialog was closed', async () => {
    const { app, close, fail } = await submitted(dialogCase);
    close();
    await settled();
    await fail('notApplied');
    const { id = 0, kind, text = '' } = app.toasts.current ?? {};
    expect([kind, text.slice(0, dialogCase.report.length)]).toEqual(['failed', dialogCase.report]);
    expect(text).toContain(`failed. ${CAUSE}`);
    app.toasts.close(id);
    expect(app.toasts.current).toBeNull();
  });

  test('warns if the write may have been applied', inFull, async () => {
    const { view, fail } = await submitted(dialogCase);
    await fail('unknown');
    expect(view.textContent).toMatch(/may (or may not )?have been|unknown whether/);
  });
});

test('every dialog is in the table, or is known not to write', () => {
  const dialogs = readSources('src-renderer', /\.svelte$/)
    .filter(({ text }) => /<(Dialog|WriteDialog|ChangeDialog|FormDialog)\b/.test(text))
    .map(({ path }) => path);
  const listed = new Set([...WRITE_DIALOGS.map(({ file }) => file), ...FRAMES, ...WITHOUT_WRITE]);
  expect(dialogs.sort()).toEqual([...listed].sort());
});

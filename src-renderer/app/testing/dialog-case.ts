/** What the cases of the dialogs that write have in common. */
import type { CallName } from '#contract/calls.ts';
import type { StreamName } from '#contract/streams.ts';
import type { Rendered } from '#testing/app.ts';
import { type FakeClient, summary } from '#testing/fake-client.ts';

export interface WriteDialogCase {
  /** The component's path in src-renderer. */
  file: string;
  /** The call or stream that the dialog starts. */
  request: CallName | StreamName;
  /** How the toast begins. */
  report: string;
  /** Opens and submits the dialog. */
  submit(fake: FakeClient): Promise<Rendered>;
}

export const cluster = summary();
export const clusterId = cluster.id;
export const ignore = (): void => {};
export const common = { clusterId, clientSettings: cluster, ondone: ignore, onclose: ignore };

/** Fills in fields by their test id, and clicks a button. */
export async function submitted(
  dialog: Rendered,
  button: string,
  fields: Record<string, string> = {},
): Promise<Rendered> {
  for (const [testid, text] of Object.entries(fields)) await dialog.type(testid, text);
  await dialog.click(button);
  return dialog;
}

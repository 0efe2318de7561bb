/** The dialogs that write keys or their decoding settings. */

import { ContractCallError } from '#api/client.ts';
import EncryptionDialog from '#components/kubernetes/EncryptionDialog.svelte';
import { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import type { StreamName } from '#contract/streams.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { type Rendered, renderInApp } from '#testing/app.ts';
import type { FakeClient } from '#testing/fake-client.ts';
import ApplyDialog from '#views/compare/ApplyDialog.svelte';
import type { CompareModel } from '#views/compare/compare-model.svelte.ts';
import RevertDialog from '#views/history/revert/RevertDialog.svelte';
import BulkDialog from '#views/keys/bulk/BulkDialog.svelte';
import { BulkModel } from '#views/keys/bulk/bulk-model.svelte.ts';
import OneKeyDialog from '#views/keys/bulk/OneKeyDialog.svelte';
import { OneKeyChange } from '#views/keys/bulk/one-key-change.svelte.ts';
import CreateDialog from '#views/keys/CreateDialog.svelte';
import { ChangeReview } from '#views/keys/changes/change-review.svelte.ts';
import ReviewDialog from '#views/keys/changes/ReviewDialog.svelte';
import { CreateForm } from '#views/keys/create-form.svelte.ts';
import DeleteDialog from '#views/keys/DeleteDialog.svelte';
import { DeletePlan } from '#views/keys/delete-plan.svelte.ts';
import { Editor } from '#views/keys/detail/drafts/editor.svelte.ts';
import { Preferences } from '#views/keys/detail/preferences.svelte.ts';
import SchemasDialog from '#views/keys/detail/schemas/SchemasDialog.svelte';
import type { KeysModel } from '#views/keys/keys-model.svelte.ts';
import RestoreKeyDialog from '#views/keys/past/RestoreDialog.svelte';
import { RestorePlan } from '#views/keys/past/restore-plan.svelte.ts';
import ImportDialog from '#views/keys/transfer/ImportDialog.svelte';
import { ImportRun } from '#views/keys/transfer/import-run.svelte.ts';
import {
  cluster,
  clusterId,
  common,
  ignore,
  submitted,
  type WriteDialogCase,
} from './dialog-case.ts';

const commandTarget = { cluster, dataDir: null };
const key = utf8Encode('/a');
const DETAIL: KeyDetail = {
  key,
  value: utf8Encode('old'),
  valueBytes: 3,
  createRevision: 5,
  modRevision: 5,
  version: 1,
  lease: null,
  revision: 9,
};
const CHECKED = { ...NO_COUNTS, scanned: 1, total: 1, revision: 9, sample: [], isDone: true };

function preview(fake: FakeClient, name: StreamName, check: object): void {
  fake.lastStream(name).push({ ...CHECKED, ...check });
  fake.lastStream(name).end(null);
}

function createDialog(fake: FakeClient, lease = ''): Rendered {
  const form = new CreateForm(fake.client, clusterId, '/a', lease);
  const editor = new Editor(fake.client, clusterId);
  const handlers = { oncollected: ignore, oncreated: ignore, onopen: ignore };
  return renderInApp(CreateDialog, { ...common, ...handlers, form, editor, commandTarget });
}

export const KEY_DIALOGS: readonly WriteDialogCase[] = [
  {
    file: 'views/keys/CreateDialog.svelte',
    request: 'keys.put',
    report: 'Creating the key (/a) in dev',
    submit: (fake) => submitted(createDialog(fake), 'create-submit'),
  },
  {
    file: 'views/keys/CreateDialog.svelte',
    request: 'keys.put',
    report: 'Attaching a lease to the key (/a) in dev',
    async submit(fake) {
      fake.answer('keys.get', () => DETAIL);
      const dialog = await submitted(createDialog(fake, '7b'), 'create-submit');
      fake.calls.pop()?.reject(new ContractCallError('Conflict', 'exists'));
      return submitted(dialog, 'create-attach');
    },
  },
  {
    file: 'views/keys/DeleteDialog.svelte',
    request: 'keys.delete',
    report: 'Deleting the key (/a) in dev',
    submit(fake) {
      const plan = new DeletePlan(fake.client, clusterId, DETAIL);
      const props = { ...common, plan, onlater: ignore };
      return submitted(renderInApp(DeleteDialog, props), 'delete-submit');
    },
  },
  {
    file: 'views/keys/past/RestoreDialog.svelte',
    request: 'keys.put',
    report: 'Restoring the key (/a) in dev',
    submit(fake) {
      fake.answer('keys.get', () => null);
      const plan = new RestorePlan(fake.client, clusterId, DETAIL, 5);
      return submitted(renderInApp(RestoreKeyDialog, { ...common, plan }), 'past-restore-do');
    },
  },
  {
    file: 'views/keys/changes/ReviewDialog.svelte',
    request: 'keys.changeAll',
    report: 'Saving the changes in dev',
    submit(fake) {
      const editor = new Editor(fake.client, clusterId);
      editor.deleteLater([DETAIL]);
      const review = new ChangeReview(fake.client, clusterId, editor);
      const preferences = new Preferences(memoryStorage());
      const model = { operations: { client: fake.client } } as KeysModel;
      return submitted(
        renderInApp(ReviewDialog, { model, review, cluster, preferences, refusal: null }),
        'changes-save',
      );
    },
  },
  {
    file: 'views/keys/bulk/BulkDialog.svelte',
    request: 'keys.bulkRun',
    report: 'Changing the keys in dev',
    submit(fake) {
      const scope = { kind: 'keys' as const, keys: [key] };
      const model = new BulkModel(fake.client, clusterId, { scope, kind: 'delete', from: '/' });
      const dialog = renderInApp(BulkDialog, { ...common, model, commandTarget });
      preview(fake, 'keys.bulkCheck', { deletes: 1 });
      return submitted(dialog, 'bulk-run');
    },
  },
  {
    file: 'views/keys/bulk/OneKeyDialog.svelte',
    request: 'keys.bulkRun',
    report: 'Changing the keys in dev',
    async submit(fake) {
      const change = new OneKeyChange(fake.client, clusterId, 'move', key);
      const props = { ...common, change, commandTarget, lease: null, separator: '/' };
      const dialog = await submitted(renderInApp(OneKeyDialog, props), 'one-key-submit', {
        'one-key-name': '/b',
      });
      preview(fake, 'keys.bulkCheck', { writes: 1 });
      return dialog;
    },
  },
  {
    file: 'views/keys/transfer/ImportDialog.svelte',
    request: 'keys.importRun',
    report: 'Importing the keys in dev',
    async submit(fake) {
      fake.answer('keys.importOpen', () => ({ id: 'i1' }));
      const run = new ImportRun(fake.client, clusterId);
      await run.uploadFile(new File([], 'keys.json'));
      const counts = { writes: 1, conflicts: 0, faultCount: 0 };
      preview(fake, 'keys.importCheck', { ...counts, file: null, read: 1, faults: [] });
      return submitted(renderInApp(ImportDialog, { ...common, run, commandTarget }), 'import-run');
    },
  },
  {
    file: 'views/keys/detail/schemas/SchemasDialog.svelte',
    request: 'values.setSchemas',
    report: 'Saving the schemas in dev',
    submit(fake) {
      fake.answer('values.schemaFiles', () => []);
      fake.answer('values.settings', () => ({ files: [], assignments: [], decryptionKeys: [] }));
      const decoder = new DecoderClient(fake.client, clusterId);
      const props = { ...common, decoder, key: null, onsaved: ignore };
      return submitted(renderInApp(SchemasDialog, props), 'schemas-save');
    },
  },
  {
    file: 'components/kubernetes/EncryptionDialog.svelte',
    request: 'values.loadDecryptionKeys',
    report: 'Loading the decryption keys in dev',
    submit(fake) {
      const decoder = new DecoderClient(fake.client, clusterId);
      const dialog = renderInApp(EncryptionDialog, { ...common, decoder });
      return submitted(dialog, 'encryption-load', { 'encryption-text': 'resources: []' });
    },
  },
  {
    file: 'views/history/revert/RevertDialog.svelte',
    request: 'history.revert',
    report: 'Reverting the changes in dev',
    submit(fake) {
      const filter = { prefix: key, isKey: false, onlyDeletions: false };
      const target = { revision: 5, filter };
      const dialog = renderInApp(RevertDialog, { ...common, client: fake.client, cluster, target });
      preview(fake, 'history.revertCheck', { writes: 1, digest: '' });
      return submitted(dialog, 'revert-run');
    },
  },
  {
    file: 'views/compare/ApplyDialog.svelte',
    request: 'compare.apply',
    report: 'Applying the differences in dev',
    submit(fake) {
      fake.answer('compare.applyCheck', () => ({ ...CHECKED, writes: 1, offered: { change: 1 } }));
      const side = { clusterId, prefix: key };
      const progress = { isDone: true, revisions: { left: 5, right: 9 } };
      const result = { id: 'd1', sides: { left: side, right: side }, progress };
      const dialog = renderInApp(ApplyDialog, {
        ...common,
        client: fake.client,
        model: { result, error: null } as unknown as CompareModel,
        verb: 'apply',
        wording: {
          verb: 'apply',
          clusters: { left: cluster, right: cluster },
          sides: { left: 'A', right: 'B' },
          kinds: { left: 'A', right: 'B', changed: 'Changed' },
          directions: [],
          product: undefined,
          otherOrigin: null,
        },
        choice: {
          to: 'right',
          selection: {
            filter: { kinds: ['changed'], text: '' },
            isAll: true,
            folders: [],
            keys: [],
          },
          effects: { change: true },
        },
      });
      return submitted(dialog, 'apply-run');
    },
  },
];

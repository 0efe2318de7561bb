/** Every dialog that writes, with the steps that open and submit it. */
import type { Component } from 'svelte';
import { ContractCallError } from '#api/client.ts';
import { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import type { CallName } from '#contract/calls.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import type { MemberTable } from '#contract/members/members.ts';
import type { StorageView } from '#contract/storage/view.ts';
import type { StreamName } from '#contract/streams.ts';
import type { UserTable } from '#contract/users/users.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { type Rendered, renderInApp, until } from '#testing/app.ts';
import { type FakeClient, node, overview, summary } from '#testing/fake-client.ts';
import ApplyDialog from '#views/diff/ApplyDialog.svelte';
import type { DiffModel } from '#views/diff/diff-model.svelte.ts';
import RevertDialog from '#views/history/revert/RevertDialog.svelte';
import BulkDialog from '#views/keys/bulk/BulkDialog.svelte';
import { BulkModel } from '#views/keys/bulk/bulk-model.svelte.ts';
import CreateDialog from '#views/keys/CreateDialog.svelte';
import { ChangeReview } from '#views/keys/changes/change-review.svelte.ts';
import ReviewDialog from '#views/keys/changes/ReviewDialog.svelte';
import { CreateForm } from '#views/keys/create-form.svelte.ts';
import DeleteDialog from '#views/keys/DeleteDialog.svelte';
import { DeletePlan } from '#views/keys/delete-plan.svelte.ts';
import { Editor } from '#views/keys/detail/drafts/editor.svelte.ts';
import { Preferences } from '#views/keys/detail/preferences.svelte.ts';
import EncryptionDialog from '#views/keys/detail/schemas/EncryptionDialog.svelte';
import SchemasDialog from '#views/keys/detail/schemas/SchemasDialog.svelte';
import type { KeysModel } from '#views/keys/keys-model.svelte.ts';
import RestoreKeyDialog from '#views/keys/past/RestoreDialog.svelte';
import { RestorePlan } from '#views/keys/past/restore-plan.svelte.ts';
import ImportDialog from '#views/keys/transfer/ImportDialog.svelte';
import { ImportRun } from '#views/keys/transfer/import-run.svelte.ts';
import GrantDialog from '#views/leases/GrantDialog.svelte';
import RevokeDialog from '#views/leases/RevokeDialog.svelte';
import { RevokePlan } from '#views/leases/revoke-plan.svelte.ts';
import ForceNewClusterDialog from '#views/overview/ForceNewClusterDialog.svelte';
import MemberDialog from '#views/overview/members/ChangeDialog.svelte';
import AutoCompactionDialog from '#views/storage/compaction/AutoCompactionDialog.svelte';
import CompactDialog from '#views/storage/compaction/CompactDialog.svelte';
import DefragDialog from '#views/storage/defrag/DefragDialog.svelte';
import { DefragRun } from '#views/storage/defrag/defrag-run.svelte.ts';
import QuotaDialog from '#views/storage/QuotaDialog.svelte';
import RestoreSnapshotDialog from '#views/storage/RestoreDialog.svelte';
import ReclaimDialog from '#views/storage/reclaim/ReclaimDialog.svelte';
import { ReclaimRun } from '#views/storage/reclaim/reclaim-run.svelte.ts';
import AuthToggleDialog from '#views/users/AuthToggleDialog.svelte';
import RoleForm from '#views/users/RoleForm.svelte';
import UserForm from '#views/users/UserForm.svelte';
import { UsersModel } from '#views/users/users-model.svelte.ts';
import { AppState, type OpenDialog } from '../app-state.svelte.ts';
import AllowWritingDialog from '../clusters/AllowWritingDialog.svelte';
import ClientHostDialog from '../clusters/ClientHostDialog.svelte';
import CloneClusterDialog from '../clusters/CloneClusterDialog.svelte';
import ClusterAppearanceDialog from '../clusters/ClusterAppearanceDialog.svelte';
import DatabaseDialog from '../clusters/DatabaseDialog.svelte';
import RemoveClusterDialog from '../clusters/RemoveClusterDialog.svelte';
import SecureClusterDialog from '../clusters/SecureClusterDialog.svelte';
import LoginDialog from '../secrets/LoginDialog.svelte';
import { fakeHost } from './host.ts';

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

const cluster = summary();
const clusterId = cluster.id;
const ignore = (): void => {};
const common = { clusterId, clientSettings: cluster, ondone: ignore, onclose: ignore };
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
  leaseTtl: null,
  revision: 9,
};
const CHECKED = { looked: 1, total: 1, revision: 9, sample: [], isDone: true };
const USERS: UserTable = { enabled: false, me: null, isPartial: false, users: [], roles: [] };
const MEMBERS: MemberTable = {
  members: [],
  leaderId: null,
  token: null,
  unsettled: [],
  waiting: null,
};
const STORAGE: StorageView = {
  members: [
    {
      name: 'n1',
      memberId: 'a1',
      role: 'leader',
      dbSizeBytes: 8_192,
      dbSizeInUseBytes: 4_096,
      quotaBytes: null,
    },
  ],
  quotaBytes: null,
  revision: 9_000,
  compactRevision: 1,
  keyCount: 1,
  autoCompaction: null,
  alarms: [],
  samples: [],
  unreachable: [],
  atMs: 0,
};

/** Returns a callback prop that makes a call, which the test then fails. */
function calling(fake: FakeClient, name: CallName): () => Promise<never> {
  return () => fake.call(name, {}) as Promise<never>;
}

/** Fills in fields by their test id, and clicks a button. */
async function submitted(
  dialog: Rendered,
  button: string,
  fields: Record<string, string> = {},
): Promise<Rendered> {
  for (const [testid, text] of Object.entries(fields)) await dialog.type(testid, text);
  await dialog.click(button);
  return dialog;
}

function preview(fake: FakeClient, name: StreamName, check: object): void {
  fake.lastStream(name).push({ ...CHECKED, ...check });
  fake.lastStream(name).end(null);
}

function shellOf(fake: FakeClient): AppState {
  const app = new AppState(fake.client, fakeHost(`#/c/${clusterId}/overview`), null);
  fake.lastStream('clusters.follow').push([cluster]);
  return app;
}

/** Opens a dialog of the shell, which stays mounted when it is closed. */
function inShell(
  fake: FakeClient,
  component: Component<{ app: AppState; cluster: typeof cluster }>,
  name: OpenDialog,
): Rendered {
  const app = shellOf(fake);
  app.dialog = name;
  const close = () => {
    app.dialog = null;
  };
  return { ...renderInApp(component, { app, cluster }, app), close };
}

function usersProps(fake: FakeClient) {
  fake.answer('users.table', () => USERS);
  return { ...common, model: new UsersModel(fake.client, clusterId), table: USERS };
}

function createDialog(fake: FakeClient, lease = ''): Rendered {
  const form = new CreateForm(fake.client, clusterId, '/a', lease);
  const editor = new Editor(fake.client, clusterId);
  const handlers = { oncollected: ignore, oncreated: ignore, onopen: ignore };
  return renderInApp(CreateDialog, { ...common, ...handlers, form, editor, commandTarget });
}

const KEY_DIALOGS: readonly WriteDialogCase[] = [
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
      const props = { ...common, plan, onreload: ignore, onlater: ignore };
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
      const preferences = new Preferences(null);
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
      preview(fake, 'keys.bulkCheck', {
        changes: 1,
        replaces: 0,
        occupied: 0,
        same: 0,
        onLease: 0,
      });
      return submitted(dialog, 'bulk-run');
    },
  },
  {
    file: 'views/keys/transfer/ImportDialog.svelte',
    request: 'keys.importRun',
    report: 'Importing the keys in dev',
    async submit(fake) {
      fake.answer('keys.importOpen', () => ({ id: 'i1' }));
      const run = new ImportRun(fake.client, clusterId);
      await run.take(new File([], 'keys.json'));
      const counts = { adds: 1, changes: 0, conflicts: 0, same: 0, kept: 0, faultCount: 0 };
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
    file: 'views/keys/detail/schemas/EncryptionDialog.svelte',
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
      const counts = { restores: 1, deletes: 0, skipped: 0, uncertain: 0, leased: 0 };
      preview(fake, 'history.revertCheck', { ...counts, checkedAt: 9, digest: '' });
      return submitted(dialog, 'revert-run');
    },
  },
  {
    file: 'views/diff/ApplyDialog.svelte',
    request: 'diff.apply',
    report: 'Applying the differences in dev',
    submit(fake) {
      const none = { keys: 0, leased: 0, sample: [] };
      fake.answer('diff.preview', () => ({
        left: none,
        right: none,
        changed: { ...none, keys: 1 },
      }));
      const side = { clusterId, prefix: key };
      const progress = { isDone: true, revisions: { left: 5, right: 9 } };
      const result = { id: 'd1', sides: { left: side, right: side }, progress };
      const dialog = renderInApp(ApplyDialog, {
        ...common,
        client: fake.client,
        model: { result, error: null } as unknown as DiffModel,
        verb: 'apply',
        wording: {
          verb: 'apply',
          clusters: { left: cluster, right: cluster },
          sides: { left: 'A', right: 'B' },
          kinds: { left: 'A', right: 'B', changed: 'Changed' },
          directions: [],
          product: undefined,
        },
        choice: {
          to: 'right',
          selection: {
            filter: { kinds: ['changed'], text: '' },
            isAll: true,
            folders: [],
            indexes: [],
          },
          effects: { overwrite: true },
          includesLeased: false,
        },
      });
      return submitted(dialog, 'apply-run');
    },
  },
];

const CLUSTER_DIALOGS: readonly WriteDialogCase[] = [
  {
    file: 'views/leases/GrantDialog.svelte',
    request: 'leases.grant',
    report: 'Granting the lease in dev',
    submit(fake) {
      const dialog = renderInApp(GrantDialog, { ...common, grant: calling(fake, 'leases.grant') });
      return submitted(dialog, 'grant-submit');
    },
  },
  {
    file: 'views/leases/RevokeDialog.svelte',
    request: 'leases.revoke',
    report: 'Revoking the lease (694d7a1b2c3d4e5f) in dev',
    async submit(fake) {
      const port = { keys: async () => ({ keys: [key] }), revoke: calling(fake, 'leases.revoke') };
      const plan = new RevokePlan(clusterId, ['694d7a1b2c3d4e5f'], port);
      await plan.check();
      return submitted(renderInApp(RevokeDialog, { ...common, plan }), 'revoke-submit');
    },
  },
  {
    file: 'views/storage/reclaim/ReclaimDialog.svelte',
    request: 'storage.reclaim',
    report: 'Reclaiming space in dev',
    async submit(fake) {
      const checks = { skipped: [], isFull: false, isCorrupt: false, outage: null, obstacle: null };
      fake.answer('storage.reclaimPlan', () => ({ ...STORAGE, ...checks }));
      const run = new ReclaimRun(fake.client, clusterId);
      await run.prepare();
      const facts = { view: STORAGE, defragCommands: [], timeline: [], summary: null };
      const props = { ...common, ...facts, run, cluster, onend: ignore };
      return submitted(renderInApp(ReclaimDialog, props), 'reclaim-submit');
    },
  },
  {
    file: 'views/storage/compaction/CompactDialog.svelte',
    request: 'storage.compact',
    report: 'Compacting in dev',
    submit(fake) {
      const countEffect = () => new Promise<never>(ignore);
      const compact = calling(fake, 'storage.compact');
      const props = {
        ...common,
        isRecovery: true,
        view: STORAGE,
        timeline: [],
        countEffect,
        compact,
      };
      return submitted(renderInApp(CompactDialog, props), 'compact-submit');
    },
  },
  {
    file: 'views/storage/compaction/AutoCompactionDialog.svelte',
    request: 'storage.setAutoCompaction',
    report: 'Changing auto-compaction in dev',
    submit(fake) {
      const now = {
        setting: { mode: 'periodic', retention: '1h' } as const,
        waiting: [],
        isCut: false,
      };
      const props = { ...common, now, nodes: 3, set: calling(fake, 'storage.setAutoCompaction') };
      return submitted(renderInApp(AutoCompactionDialog, props), 'auto-submit', {
        'auto-retention': '2h',
      });
    },
  },
  {
    file: 'views/storage/QuotaDialog.svelte',
    request: 'storage.raiseQuota',
    report: 'Raising the quota in dev',
    submit(fake) {
      const raise = calling(fake, 'storage.raiseQuota');
      const props = { ...common, quotaBytes: 2 ** 30, sizeBytes: 8_192, nodes: 3, raise };
      return submitted(renderInApp(QuotaDialog, props), 'quota-submit');
    },
  },
  {
    file: 'views/storage/defrag/DefragDialog.svelte',
    request: 'storage.defragment',
    report: 'Defragmenting (n1) in dev',
    submit(fake) {
      const defragment = calling(fake, 'storage.defragment');
      const run = new DefragRun(clusterId, STORAGE.members, defragment, async () => []);
      const start = () => run.start(ignore);
      const props = { ...common, run, view: STORAGE, freeBytes: 4_096, commands: [], start };
      return submitted(renderInApp(DefragDialog, props), 'defrag-start');
    },
  },
  {
    file: 'views/storage/RestoreDialog.svelte',
    request: 'clusters.createLocal',
    report: 'Restoring a snapshot as a new cluster',
    submit(fake) {
      const props = { ...common, client: fake.client, clusterName: 'dev' };
      return submitted(renderInApp(RestoreSnapshotDialog, props), 'restore-submit', {
        'restore-file': '/backups/dev.db',
      });
    },
  },
  {
    file: 'views/overview/ForceNewClusterDialog.svelte',
    request: 'members.forceNewCluster',
    report: 'Forcing a new cluster (n1) in dev',
    submit(fake) {
      const props = { ...common, client: fake.client, overview: overview([node('n1')]) };
      return submitted(renderInApp(ForceNewClusterDialog, props), 'force-do');
    },
  },
  {
    file: 'views/overview/members/ChangeDialog.svelte',
    request: 'members.moveLeader',
    report: 'Moving the leadership in dev',
    submit(fake) {
      const dialog = renderInApp(MemberDialog, {
        ...common,
        kind: 'move',
        member: null,
        table: MEMBERS,
        verification: 'done',
        managesNodes: true,
        run: calling(fake, 'members.moveLeader'),
      });
      return submitted(dialog, 'member-submit');
    },
  },
  {
    file: 'views/users/UserForm.svelte',
    request: 'users.add',
    report: 'Adding the user (ann) in dev',
    submit(fake) {
      const dialog = renderInApp(UserForm, { ...usersProps(fake), user: null });
      return submitted(dialog, 'users-do', { 'user-name': 'ann', 'user-password': 'word' });
    },
  },
  {
    file: 'views/users/RoleForm.svelte',
    request: 'users.setRole',
    report: 'Saving the role (reader) in dev',
    submit(fake) {
      const dialog = renderInApp(RoleForm, { ...usersProps(fake), role: null });
      return submitted(dialog, 'users-do', { 'role-name': 'reader', 'role-key': '/app/' });
    },
  },
  {
    file: 'views/users/AuthToggleDialog.svelte',
    request: 'users.enable',
    report: 'Enabling authentication in dev',
    submit: (fake) =>
      submitted(renderInApp(AuthToggleDialog, usersProps(fake)), 'users-do', {
        'root-password': 'word',
      }),
  },
];

const SHELL_DIALOGS: readonly WriteDialogCase[] = [
  {
    file: 'app/clusters/RemoveClusterDialog.svelte',
    request: 'clusters.remove',
    report: 'Removing the cluster in dev',
    submit: (fake) => submitted(inShell(fake, RemoveClusterDialog, 'remove'), 'remove-do'),
  },
  {
    file: 'app/clusters/AllowWritingDialog.svelte',
    request: 'clusters.setReadOnly',
    report: 'Changing the read-only setting in dev',
    submit: (fake) =>
      submitted(inShell(fake, AllowWritingDialog, 'allowWriting'), 'allow-writing-do'),
  },
  {
    file: 'app/clusters/CloneClusterDialog.svelte',
    request: 'clusters.clone',
    report: 'Cloning the cluster in dev',
    submit: (fake) => submitted(inShell(fake, CloneClusterDialog, 'clone'), 'clone-do'),
  },
  {
    file: 'app/clusters/ClusterAppearanceDialog.svelte',
    request: 'clusters.setLook',
    report: 'Changing the appearance in dev',
    submit: (fake) =>
      submitted(inShell(fake, ClusterAppearanceDialog, 'look'), 'look-save', {
        'look-group': 'shop',
      }),
  },
  {
    file: 'app/clusters/ClientHostDialog.svelte',
    request: 'clusters.setClientHost',
    report: 'Changing the client host in dev',
    submit: (fake) =>
      submitted(inShell(fake, ClientHostDialog, 'clientHost'), 'client-host-do', {
        'client-host-text': '172.17.0.1',
      }),
  },
  {
    file: 'app/clusters/DatabaseDialog.svelte',
    request: 'clusters.setDatabase',
    report: 'Changing the database in dev',
    submit: (fake) =>
      submitted(inShell(fake, DatabaseDialog, 'database'), 'change-database-do', {
        'change-database-url': 'postgres://127.0.0.1/shop',
      }),
  },
  {
    file: 'app/clusters/SecureClusterDialog.svelte',
    request: 'clusters.secure',
    report: 'Enabling TLS and authentication in dev',
    submit: (fake) => submitted(inShell(fake, SecureClusterDialog, 'secure'), 'secure-do'),
  },
  {
    file: 'app/secrets/LoginDialog.svelte',
    request: 'users.logIn',
    report: 'Logging in (ann) in dev',
    async submit(fake) {
      const app = shellOf(fake);
      app.logIn(clusterId);
      const dialog = renderInApp(LoginDialog, { app, hasOwnForm: false }, app);
      await dialog.type('login-name', 'ann');
      await dialog.type('login-password', 'word');
      (await until(() => dialog.view.querySelector('form'))).requestSubmit();
      return dialog;
    },
  },
];

export const WRITE_DIALOGS: readonly WriteDialogCase[] = [
  ...KEY_DIALOGS,
  ...CLUSTER_DIALOGS,
  ...SHELL_DIALOGS,
];

/** The dialogs that change leases, storage, members or users. */
import type { CallName } from '#contract/calls.ts';
import type { MemberTable } from '#contract/members/members.ts';
import type { StorageView } from '#contract/storage/view.ts';
import type { UserTable } from '#contract/users/users.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { type FakeClient, node, overview } from '#testing/fake-client.ts';
import GrantDialog from '#views/leases/GrantDialog.svelte';
import RevokeDialog from '#views/leases/RevokeDialog.svelte';
import { RevokePlan } from '#views/leases/revoke-plan.svelte.ts';
import ForceNewClusterDialog from '#views/overview/ForceNewClusterDialog.svelte';
import MemberDialog from '#views/overview/members/ChangeDialog.svelte';
import RestoreLocalDialog from '#views/storage/backups/RestoreLocalDialog.svelte';
import AutoCompactionDialog from '#views/storage/compaction/AutoCompactionDialog.svelte';
import CompactDialog from '#views/storage/compaction/CompactDialog.svelte';
import DefragDialog from '#views/storage/defrag/DefragDialog.svelte';
import { DefragRun } from '#views/storage/defrag/defrag-run.svelte.ts';
import QuotaDialog from '#views/storage/QuotaDialog.svelte';
import RestoreSnapshotDialog from '#views/storage/RestoreDialog.svelte';
import ReclaimDialog from '#views/storage/reclaim/ReclaimDialog.svelte';
import { ReclaimRun } from '#views/storage/reclaim/reclaim-run.svelte.ts';
import { BACKUP } from '#views/storage/testing/states.ts';
import AuthToggleDialog from '#views/users/AuthToggleDialog.svelte';
import RoleForm from '#views/users/RoleForm.svelte';
import UserForm from '#views/users/UserForm.svelte';
import { UsersModel } from '#views/users/users-model.svelte.ts';
import {
  cluster,
  clusterId,
  common,
  ignore,
  submitted,
  type WriteDialogCase,
} from './dialog-case.ts';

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
  forecast: { kind: 'tooEarly' },
  unreachable: [],
  atMs: 0,
};

/** Returns a callback prop that makes a call, which the test then fails. */
function calling(fake: FakeClient, name: CallName): () => Promise<never> {
  return () => fake.call(name, {}) as Promise<never>;
}

function usersProps(fake: FakeClient) {
  fake.answer('users.table', () => USERS);
  return { ...common, model: new UsersModel(fake.client, clusterId), table: USERS };
}

export const CLUSTER_DIALOGS: readonly WriteDialogCase[] = [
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
      const port = {
        keys: async () => ({ keys: [utf8Encode('/a')] }),
        revoke: calling(fake, 'leases.revoke'),
      };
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
    file: 'views/storage/backups/RestoreLocalDialog.svelte',
    request: 'clusters.reset',
    report: 'Resetting the data in dev',
    async submit(fake) {
      fake.answer('backups.inspect', () => BACKUP);
      const props = { ...common, client: fake.client, cluster, proposed: '/backups/dev.db' };
      const dialog = renderInApp(RestoreLocalDialog, props);
      await settled();
      return submitted(dialog, 'restore-local-do');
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
      return submitted(dialog, 'users-do', {
        'user-name': 'ann',
        'user-password': 'word',
        'user-password-again': 'word',
      });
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
        'root-password-again': 'word',
      }),
  },
];

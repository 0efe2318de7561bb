/** The shell's dialogs that write. */

import type { Component } from 'svelte';
import { type Rendered, renderInApp, until } from '#testing/app.ts';
import type { FakeClient } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import AllowWritingDialog from '../clusters/AllowWritingDialog.svelte';
import ClientHostDialog from '../clusters/ClientHostDialog.svelte';
import CloneClusterDialog from '../clusters/CloneClusterDialog.svelte';
import ClusterAppearanceDialog from '../clusters/ClusterAppearanceDialog.svelte';
import ClusterSettingsDialog from '../clusters/ClusterSettingsDialog.svelte';
import DatabaseDialog from '../clusters/DatabaseDialog.svelte';
import ExportClusterDialog from '../clusters/ExportClusterDialog.svelte';
import RemoveClusterDialog from '../clusters/RemoveClusterDialog.svelte';
import ResetClusterDialog from '../clusters/ResetClusterDialog.svelte';
import SecureClusterDialog from '../clusters/SecureClusterDialog.svelte';
import type { ClusterDialog } from '../open-dialog.ts';
import LoginDialog from '../secrets/LoginDialog.svelte';
import { cluster, clusterId, submitted, type WriteDialogCase } from './dialog-case.ts';
import { fakeHost } from './host.ts';

function shellOf(fake: FakeClient): AppState {
  const app = new AppState(fake.client, fakeHost(`#/c/${clusterId}/overview`), null);
  fake.lastStream('clusters.follow').push([cluster]);
  return app;
}

/** Opens a dialog of the shell. */
function inShell(
  fake: FakeClient,
  component: Component<{ app: AppState; cluster: typeof cluster }>,
  name: ClusterDialog,
): Rendered {
  const app = shellOf(fake);
  app.openDialog(name, clusterId);
  return renderInApp(component, { app, cluster }, app);
}

export const SHELL_DIALOGS: readonly WriteDialogCase[] = [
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
    report: 'Duplicating the cluster in dev',
    submit: (fake) => submitted(inShell(fake, CloneClusterDialog, 'clone'), 'clone-do'),
  },
  {
    file: 'app/clusters/ExportClusterDialog.svelte',
    request: 'profiles.export',
    report: 'Exporting the connections in dev',
    submit: (fake) => submitted(inShell(fake, ExportClusterDialog, 'export'), 'export-cluster-do'),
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
    file: 'app/clusters/ClusterSettingsDialog.svelte',
    request: 'clusters.configure',
    report: 'Changing the settings in dev',
    submit: (fake) =>
      submitted(inShell(fake, ClusterSettingsDialog, 'clusterSettings'), 'cluster-settings-do', {
        'cluster-settings-port': '2379',
      }),
  },
  {
    file: 'app/clusters/ResetClusterDialog.svelte',
    request: 'clusters.reset',
    report: 'Resetting the data in dev',
    submit: (fake) => submitted(inShell(fake, ResetClusterDialog, 'reset'), 'reset-do'),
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

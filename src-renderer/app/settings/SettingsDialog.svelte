<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { Settings } from '#contract/app/app.ts';
import { SHELLS } from '#contract/app/shells.ts';
import { choiceOf, SHELL_NAMES } from '#lib/code/command.ts';
import { useMessages, useT } from '#lib/context.ts';
import { notificationPermission, requestNotifications } from '#lib/notifications.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from '../secrets/messages.ts';
import SecretsChoice from '../secrets/SecretsChoice.svelte';
import { aboutAppMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const t = useT();
const w = useMessages(aboutAppMessages);
const sw = useMessages(secretsMessages);

const settings = $derived(app.settings.current);
const info = $derived(app.info);
const isDesktop = $derived(info?.host === 'electron');
let permission = $state(notificationPermission());
const folderCall = new Call();

const notifyNote = $derived(
  permission === 'unsupported'
    ? w('notifyNot')
    : permission === 'denied'
      ? w('notifyDenied')
      : null,
);

function set(change: Partial<Settings>): void {
  void app.settings.set(change);
}

/** Requests the browser's permission only when the user enables notifications. */
async function setNotify(on: boolean): Promise<void> {
  if (on) permission = await requestNotifications();
  set({ notifyTrouble: on && permission === 'granted' });
}

function showFolder(): void {
  void folderCall.read(() => app.client.call('app.showDataFolder', {}));
}

function close(): void {
  if (app.dialog === 'settings') app.dialog = null;
}
</script>

<Dialog
  open={app.dialog === 'settings'}
  title={t('settings.title')}
  width="640px"
  testid="settings"
  onclose={close}
>
  <CallError call={app.settings.call} text={(error) => t('settings.failed', { error })} />
  <section aria-label={w('appearance')}>
    <h3>{w('appearance')}</h3>
    <div class="rows">
      <span>{t('settings.theme')}</span>
      <Segments
        label={t('settings.theme')}
        value={settings.theme}
        options={[
          { value: 'system', label: t('settings.themeSystem') },
          { value: 'light', label: t('settings.themeLight') },
          { value: 'dark', label: t('settings.themeDark') },
        ]}
        testid="settings-theme"
        onchange={(theme) => set({ theme })}
      />
      <span>{t('settings.language')}</span>
      <Segments
        label={t('settings.language')}
        value={settings.language}
        options={[
          { value: 'system', label: t('settings.languageSystem') },
          { value: 'en', label: 'English' },
          { value: 'zh', label: '简体中文' },
        ]}
        testid="settings-language"
        onchange={(language) => set({ language })}
      />
      <span>{t('settings.density')}</span>
      <Segments
        label={t('settings.density')}
        value={settings.density}
        options={[
          { value: 'compact', label: t('settings.densityCompact') },
          { value: 'comfortable', label: t('settings.densityComfortable') },
        ]}
        testid="settings-density"
        onchange={(density) => set({ density })}
      />
      <span>{w('shell')}</span>
      <Segments
        label={w('shell')}
        value={choiceOf(app.shell)}
        options={SHELLS.map((value) => ({ value, label: SHELL_NAMES[value] }))}
        testid="settings-shell"
        onchange={(shell) => set({ shell })}
      />
    </div>
    <Checkbox
      checked={settings.singleKeys}
      testid="settings-single-keys"
      onchange={(singleKeys) => set({ singleKeys })}
    >{w('singleKeys')}</Checkbox>
    <Checkbox
      checked={settings.hideValues}
      testid="settings-hide-values"
      onchange={(hideValues) => set({ hideValues })}
    >{t('settings.hideValues')}</Checkbox>
    <p class="under">{t('settings.hideValuesText')}</p>
  </section>
  <section aria-label={w('clusters')}>
    <h3>{w('clusters')}</h3>
    <div class="rows">
      <span>{w('start')}</span>
      <Segments
        label={w('start')}
        value={settings.startClusters}
        options={[
          { value: 'lastRun', label: w('start_lastRun') },
          { value: 'all', label: w('start_all') },
          { value: 'none', label: w('start_none') },
        ]}
        testid="settings-start"
        onchange={(startClusters) => set({ startClusters })}
      />
      <span>{w('quit')}</span>
      <Segments
        label={w('quit')}
        value={settings.quitClusters}
        options={[
          { value: 'stop', label: w('quit_stop') },
          { value: 'leave', label: w('quit_leave') },
        ]}
        testid="settings-quit"
        onchange={(quitClusters) => set({ quitClusters })}
      />
      {#if settings.quitClusters === 'leave'}
        <p class="note">{w('leaveText')}</p>
      {/if}
    </div>
    <Checkbox
      checked={settings.confirmStop}
      testid="settings-confirm"
      onchange={(confirmStop) => set({ confirmStop })}
    >{w('confirmStop')}</Checkbox>
  </section>
  <section aria-label={w('window')}>
    <h3>{w('window')}</h3>
    <Checkbox
      checked={isDesktop && settings.closeToTray}
      disabled={!isDesktop}
      testid="settings-tray"
      onchange={(closeToTray) => set({ closeToTray })}
    >{w('tray')}</Checkbox>
    {#if !isDesktop}<p class="under">{w('trayNot')}</p>{/if}
    <Checkbox
      checked={settings.notifyTrouble && permission === 'granted'}
      disabled={permission === 'unsupported'}
      testid="settings-notify"
      onchange={(on) => void setNotify(on)}
    >{w('notify')}</Checkbox>
    {#if notifyNote !== null}<p class="under">{notifyNote}</p>{/if}
    {#if info !== null && info.releases !== null}
      <Checkbox
        checked={settings.tellNewVersion}
        testid="settings-new-version"
        onchange={(tellNewVersion) => set({ tellNewVersion })}
      >{w('tellNew')}</Checkbox>
      <p class="under">{w('tellNewText')}</p>
    {/if}
  </section>
  {#if app.secrets !== null}
    <section aria-label={sw('title')}>
      <h3>{sw('title')}</h3>
      <SecretsChoice {app} secrets={app.secrets} />
    </section>
  {/if}
  {#if info !== null}
    <section aria-label={w('data')}>
      <h3>{w('data')}</h3>
      <div class="folder hstack w-full">
        <span>{w('folder')}</span>
        <code class="mono" data-testid="settings-folder">{info.dataDir}</code>
        <CopyButton text={info.dataDir} label={w('copyFolder')} />
        {#if info.canShowFolder}
          <Button size="sm" onclick={showFolder}>{w('showFolder')}</Button>
        {/if}
      </div>
      <CallError call={folderCall} text={(error) => w('showFolderFailed', { error })} />
      <p class="note">
        {w('folderText', { flag: '--data-dir', variable: 'RAFTDECK_DATA_DIR' })}
      </p>
    </section>
  {/if}
  {#snippet footer()}
    <div class="more">
      <Button
        variant="quiet"
        testid="settings-diagnostics"
        onclick={() => app.showDiagnostics()}>{t('common.diagnostics')}</Button>
      <Button
        variant="quiet"
        testid="settings-about"
        onclick={() => {
          app.dialog = 'about';
        }}>{w('about')}</Button>
    </div>
    <Button onclick={close}>{t('common.close')}</Button>
  {/snippet}
</Dialog>

<style>
  section {
    display: flex;
    flex-direction: column;
    align-items: flex-start;
    gap: var(--s-2);
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
  h3 {
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
  .rows {
    display: grid;
    grid-template-columns: 168px 1fr;
    align-items: center;
    justify-items: start;
    gap: var(--s-2) var(--s-4);
    width: 100%;
  }
  .note,
  .under {
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
  .rows .note {
    grid-column: 2;
  }
  .under {
    margin: -4px 0 0 22px;
  }
  .folder span {
    width: 168px;
    margin-right: var(--s-2);
    flex: none;
  }
  code {
    min-width: 0;
    overflow-wrap: anywhere;
    color: var(--fg-1);
  }
  .more {
    display: flex;
    gap: var(--s-1);
    margin-right: auto;
  }
</style>

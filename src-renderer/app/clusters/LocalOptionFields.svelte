<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import FormRow from '#components/controls/FormRow.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages } from '#lib/context.ts';
import ClientHostField from './ClientHostField.svelte';
import { clientHostMessages } from './client-host-messages.ts';
import { databaseProblem } from './database-problem.ts';
import { localClusterMessages } from './local-messages.ts';
import type { LocalOptions } from './local-options.svelte.ts';

const { options }: { options: LocalOptions } = $props();
const w = useMessages(localClusterMessages);
const h = useMessages(clientHostMessages);

const { found } = $derived(options);
const engines = $derived([
  { value: 'bundled' as const, label: w('engine_bundled') },
  ...(found == null
    ? []
    : [{ value: 'found' as const, label: w('engine_found', { version: found.version }) }]),
  { value: 'path' as const, label: w('engine_path') },
  { value: 'database' as const, label: w('engine_database') },
]);
const isOnDatabase = $derived(options.engine === 'database');
</script>

{#snippet text(words: string)}<p class="xs faint">{words}</p>{/snippet}

<div class="more">
  <Button
    variant="quiet"
    size="sm"
    icon={options.isOpen ? 'down' : 'right'}
    expanded={options.isOpen}
    testid="local-more"
    onclick={() => void options.toggle()}>{w('more')}</Button>
</div>
{#if options.isOpen}
  <div class="options" data-testid="local-options">
    <FormRow label={w('engine')}>
      <Segments
        bind:value={options.engine}
        label={w('engine')}
        size="sm"
        testid="local-engine"
        options={engines}
      />
      {#if options.engine === 'path'}
        <div class="pair flex-row items-start">
          <TextField
            bind:value={options.path}
            label={w('enginePath')}
            hideLabel
            placeholder="/usr/local/bin/etcd"
            mono
            size="sm"
            width="300px"
            error={options.path !== '' && options.pathProblem !== null ? w(options.pathProblem) : null}
            oninput={() => {
              options.checked = null;
              options.clearEngineFailure();
            }}
            testid="local-engine-path"
          />
          <Button
            size="sm"
            busy={options.checking.isRunning}
            busyLabel={w('engineChecking')}
            disabled={options.pathProblem !== null}
            testid="local-engine-check"
            onclick={() => void options.check()}>{w('engineCheck')}</Button>
        </div>
        {#if options.checked !== null}
          <p class="xs" data-testid="local-engine-ok">
            {w('engineOk', { version: options.checked.version })}
          </p>
        {/if}
      {/if}
      {#if isOnDatabase}
        <div class="pair flex-row items-start">
          <TextField
            bind:value={options.databaseUrl}
            label={w('databaseUrl')}
            hideLabel
            placeholder="postgres://me:password@localhost:5432/keys"
            mono
            size="sm"
            width="100%"
            error={options.databaseUrl !== '' && options.databaseProblem !== null
              ? databaseProblem(options.databaseUrl, w(options.databaseProblem))
              : null}
            testid="local-database-url"
          />
        </div>
      {/if}
      {#if options.engineFailure !== '' && !isOnDatabase}
        <p class="xs t-danger" role="alert">{options.engineFailure}</p>
      {/if}
      {#if isOnDatabase}
        {@render text(w('engineDatabaseText'))}
      {:else if options.engine !== 'bundled'}
        {#if options.engine === 'found' && found != null}
          {@render text(w('engineFound', { path: found.path }))}
        {/if}
        {@render text(w('engineEtcdText'))}
      {:else if found == null}
        {@render text(found === null ? w('engineNone') : w('engineLooking'))}
      {/if}
    </FormRow>

    {#if !isOnDatabase}
    <FormRow label={w('timing')}>
      <Select
        bind:value={options.timing}
        label={w('timing')}
        hideLabel
        size="sm"
        width="300px"
        testid="local-timing"
        options={[
          { value: 'local', label: w('timing_local') },
          { value: 'etcd', label: w('timing_etcd') },
          { value: 'paper', label: w('timing_paper') },
        ]}
      />
      {@render text(w(`timingText_${options.timing}`))}
    </FormRow>

    <FormRow label={w('quota')}>
      <TextField
        bind:value={options.quota}
        label={w('quota')}
        hideLabel
        placeholder="2"
        size="sm"
        width="80px"
        error={options.quotaProblem === null ? null : w(options.quotaProblem)}
        testid="local-quota"
      />
      {@render text(w('quotaText'))}
    </FormRow>
    {/if}

    <FormRow label={w('compaction')}>
      <div class="pair flex-row items-start">
        <Segments
          bind:value={options.compaction}
          label={w('compaction')}
          size="sm"
          testid="local-compaction"
          options={[
            { value: 'off', label: w('compaction_off') },
            { value: 'periodic', label: w('compaction_periodic') },
            { value: 'revision', label: w('compaction_revision') },
          ]}
        />
        {#if options.compaction === 'periodic'}
          <TextField
            bind:value={options.keepTime}
            label={w('keepTime')}
            hideLabel
            size="sm"
            width="90px"
            error={options.retentionProblem === null ? null : w(options.retentionProblem)}
            testid="local-keep-time"
          />
        {:else if options.compaction === 'revision'}
          <TextField
            bind:value={options.keepRevisions}
            label={w('keepRevisions')}
            hideLabel
            size="sm"
            width="110px"
            error={options.retentionProblem === null ? null : w(options.retentionProblem)}
            testid="local-keep-revisions"
          />
        {/if}
      </div>
      {#if options.compaction !== 'off'}{@render text(w('compactionText'))}{/if}
    </FormRow>

    {#if !isOnDatabase}
    <FormRow label={w('lifetime')}>
      <Segments
        bind:value={options.lifetime}
        label={w('lifetime')}
        size="sm"
        testid="local-keep"
        options={[
          { value: 'persistent', label: w('lifetime_persistent') },
          { value: 'temporary', label: w('lifetime_temporary') },
        ]}
      />
      {#if options.lifetime === 'temporary'}
        <p class="xs t-warn" data-testid="local-temporary">{w('temporaryText')}</p>
      {:else}
        {@render text(w('keptText'))}
      {/if}
    </FormRow>
    {/if}

    <FormRow label={h('label')}>
      <ClientHostField bind:value={options.clientHost} isSecure={options.secure} isInRow testid="local-client-host" />
    </FormRow>

    <FormRow label={w('access')}>
      <Checkbox bind:checked={options.secure} testid="local-secure">
        {w('secure')} <span class="mono faint">--tls</span>
      </Checkbox>
      {#if options.secure}{@render text(w('secureText'))}{/if}
    </FormRow>

    {#if options.engine === 'bundled'}
      <FormRow label="">
        <Checkbox bind:checked={options.strict} testid="local-strict">
          {w('strict')} <span class="mono faint">--strict-capability</span>
        </Checkbox>
        <Checkbox bind:checked={options.v2Api} testid="local-v2">
          {w('v2Api')} <span class="mono faint">--enable-v2</span>
        </Checkbox>
      </FormRow>
    {/if}
  </div>
{/if}

<style>
  .more {
    margin: var(--s-2) 0 0 -6px;
  }
  .options {
    display: grid;
    gap: var(--s-3);
    max-width: 640px;
    margin-top: var(--s-2);
  }
  .options p {
    margin-top: 2px;
  }
  .pair + p,
  :global(.seg) + .pair {
    margin-top: var(--s-2);
  }
</style>

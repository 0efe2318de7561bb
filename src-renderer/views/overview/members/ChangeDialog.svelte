<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { type Divergence, type RemovalRisk, removalRisk } from '#common/members/divergence.ts';
import { type QuorumRisk, quorumEffect } from '#common/members/quorum.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import type { MemberRow, MemberTable } from '#contract/members/members.ts';
import { parsePeerUrls } from '#contract/members/peer-url.ts';
import type { ShellText } from '#lib/code/command.ts';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { changeCommand, startCommand } from './commands.ts';
import type { ChangeInput, ChangeKind, Verification } from './members-model.svelte.ts';
import { membersMessages } from './messages.ts';

interface Props {
  clusterId: string;
  kind: ChangeKind;
  member: MemberRow | null;
  table: MemberTable;
  divergence?: Divergence;
  verification: Verification;
  managesNodes: boolean;
  clientSettings: ClientSettings;
  run: (input: ChangeInput) => Promise<void>;
  /** Receives the command that starts an added member, if the user has to start it. */
  ondone: (start: ShellText | null) => void;
  onclose: () => void;
}

const {
  clusterId,
  kind,
  member,
  table,
  divergence,
  verification,
  managesNodes,
  clientSettings,
  run,
  ondone,
  onclose,
}: Props = $props();
const w = useMessages(membersMessages);

let name = $state(untrack(() => `member${table.members.length + 1}`));
let urlText = $state(untrack(() => member?.peerUrls.join(',') ?? ''));
/** The risk that the user has accepted. Accepting one risk does not accept another that appears later. */
let accepted = $state<QuorumRisk | null>(null);
let acceptedData = $state<RemovalRisk['kind'] | null>(null);
let deleteData = $state(false);
const call = new Call();

const label = $derived(member === null ? '' : member.name || member.id);
const needsUrls = $derived(kind === 'update' || (kind === 'add' && !managesNodes));
const urls = $derived(needsUrls ? parsePeerUrls(urlText) : []);
const start = $derived(
  urls !== null && kind === 'add' && !managesNodes ? startCommand(table, name, urls) : null,
);
const isSame = $derived(kind === 'update' && urls?.join() === member?.peerUrls.join());
// A leadership transfer does not affect quorum.
const effect = $derived(
  kind === 'move' || isSame ? null : quorumEffect(table.members, kind, member?.id ?? null),
);
const isChecking = $derived(verification === 'running');
const risk = $derived(isChecking ? 'none' : (effect?.risk ?? 'none'));
const needsConsent = $derived(risk === 'noQuorum' || risk === 'unverified');
const insist = $derived(needsConsent && accepted === risk);
const dataRisk = $derived(
  kind === 'remove' && member !== null && divergence ? removalRisk(divergence, member) : null,
);
const isDataRiskAccepted = $derived(dataRisk !== null && acceptedData === dataRisk.kind);
const canRun = $derived(
  urls !== null &&
    risk !== 'lastVoter' &&
    (!needsConsent || insist) &&
    (dataRisk === null || isDataRiskAccepted) &&
    name !== '',
);
const WAITS = {
  peers: 'waitPeers',
  learner: 'waitLearner',
  cluster: 'waitCluster',
  outcome: 'waitOutcome',
} as const;
const RISKS = { upgrade: 'riskUpgrade', crash: 'riskCrash' } as const;
const promotionRisks = $derived(kind === 'promote' ? (table.promotionRisks ?? []) : []);
const wait = $derived(call.isRunning ? table.waiting : null);
const texts = $derived(
  {
    add: {
      title: w('addTitle'),
      text: managesNodes ? w('addTextLocal') : w('addTextRemote'),
      button: w('doAdd'),
    },
    promote: {
      title: w('promoteTitle', { name: label }),
      text: w('promoteText'),
      button: w('doPromote'),
    },
    update: {
      title: w('updateTitle', { name: label }),
      text: w('updateText'),
      button: w('doUpdate'),
    },
    remove: {
      title: w('removeTitle', { name: label }),
      text: w('removeText'),
      button: w('doRemove'),
    },
    move: { title: w('moveTitle', { name: label }), text: w('moveText'), button: w('doMove') },
  }[kind],
);
const rows = $derived(
  effect === null || isChecking
    ? []
    : [
        { label: w('rowVoters'), before: effect.before.voters, after: effect.after.voters },
        { label: w('rowQuorum'), before: effect.before.quorum, after: effect.after.quorum },
        { label: w('rowUp'), before: effect.before.up, after: effect.after.up },
        {
          label: w('rowSpare'),
          before: Math.max(0, effect.before.spare),
          after: Math.max(0, effect.after.spare),
        },
      ],
);

async function submit(): Promise<void> {
  if (urls === null) return;
  // Captured now, because the view may show another dialog by the time the change completes.
  const finish = ondone;
  // The table will include the new member, which the command must list only once.
  const command = start;
  await run({ peerUrls: urls, insist: insist || isDataRiskAccepted, deleteData });
  finish(command);
}
</script>

<FormDialog
  write={{ action: kind === 'move' ? 'members.moveLeader' : `members.${kind}`, clusterId, subject: label || undefined }}
  title={texts.title}
  intro={texts.text}
  testid="member-dialog"
  error={{ testid: 'member-error', text: (error) => w('refused', { error }) }}
  submitLabel={texts.button}
  busyLabel={w('working')}
  submitTestid="member-submit"
  danger={kind === 'remove'}
  isConfirmation
  invalid={isChecking ? w('checking') : !canRun}
  unchanged={isSame}
  {call}
  {submit}
  {onclose}
>
  {#if kind === 'add' && !managesNodes}
    <TextField bind:value={name} label={w('fieldName')} width="240px" testid="member-name" />
  {/if}
  {#if needsUrls}
    <TextField
      bind:value={urlText}
      label={w('fieldUrls')}
      error={urlText !== '' && urls === null ? w('urlsError') : null}
      placeholder="http://10.0.0.4:2380"
      mono
      testid="member-urls"
    />
  {/if}
  {#if isChecking}
    <p class="checking sm dim" role="status" data-testid="member-checking">{w('checking')}</p>
  {:else if typeof verification === 'object'}
    <Notice tone="warn" testid="member-unchecked">{w('checkFailed', verification)}</Notice>
  {/if}
  {#if rows.length > 0}
    <dl class="kv" data-testid="quorum-effect">
      {#each rows as row}
        <dt>{row.label}</dt>
        <dd>
          {row.before === row.after
            ? row.after
            : w('change', { before: row.before, after: row.after })}
        </dd>
      {/each}
    </dl>
  {/if}
  {#if risk === 'noSpare'}
    <Notice tone="warn">{w('riskNoSpare')}</Notice>
  {:else if risk === 'lastVoter'}
    <Notice tone="danger" testid="member-refusal">{w('riskLastVoter')}</Notice>
  {:else if needsConsent && effect !== null}
    {@const { after, failing, unverified } = effect}
    <Notice tone="danger" testid="member-refusal">
      {joinSentences(
        risk === 'noQuorum'
          ? w('riskNoQuorum', { up: after.up, voters: after.voters, quorum: after.quorum })
          : w('riskUnverified', { names: unverified.join(', ') }),
        failing.length === 0 ? '' : w('riskFailing', { n: failing.length, names: failing.join(', ') }),
      )}
    </Notice>
    <Checkbox
      bind:checked={() => insist, (isChecked) => (accepted = isChecked ? risk : null)}
      testid="member-insist"
    >{w(risk === 'noQuorum' ? 'insist' : 'insistUnverified')}</Checkbox>
  {/if}
  {#if dataRisk !== null}
    {@const { kind: danger, names } = dataRisk}
    <Notice tone="danger" testid="member-data-risk">
      {w(danger === 'sound' ? 'riskSound' : 'riskUndecided', { name: label, names: names.join(', ') })}
    </Notice>
    <Checkbox
      bind:checked={() => isDataRiskAccepted, (isChecked) => (acceptedData = isChecked ? danger : null)}
      testid="member-insist-data"
    >{w('insistData')}</Checkbox>
  {/if}
  {#each promotionRisks as promotionRisk (promotionRisk)}
    <Notice tone="warn" testid="promotion-risk">{w(RISKS[promotionRisk])}</Notice>
  {/each}
  {#if kind === 'remove' && member?.node != null}
    <div>
      <Checkbox bind:checked={deleteData} testid="member-delete-data">{w('deleteData')}</Checkbox>
      <p class="sm dim">{w('keepData')}</p>
    </div>
  {/if}
  {#if start !== null}
    <div class="sm dim">
      {w('startThere')}
      <CommandButton command={start} testid="member-start-command" />
    </div>
  {/if}
  {#if wait !== null}<Notice testid="member-waiting">{w(WAITS[wait])}</Notice>{/if}
  {#snippet aside()}
    {#if urls !== null && !(kind === 'add' && managesNodes)}
      <CommandButton command={changeCommand(clientSettings, table, { kind, member, name, urls })} />
    {/if}
  {/snippet}
</FormDialog>

<style>
  /* As high as the numbers that replace it, so that the buttons stay in place. */
  .checking {
    min-height: 86px;
  }
</style>

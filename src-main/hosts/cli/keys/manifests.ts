/** Implements `raftdeck keys manifests`. */
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { CodedError, errorMessage } from '#base/errors.ts';
import { describeNote, listSteps } from '#common/kubernetes/manifest-notes.ts';
import { pipelineFor } from '#common/shell/command.ts';
import type { ManifestScope } from '#contract/kubernetes/kubernetes-store.ts';
import {
  LOSSES,
  type ManifestItem,
  type ManifestNote,
  type ManifestReport,
  type Pipeline,
  REVISION_DOUBTS,
} from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import { failure } from '#remote/failure.ts';
import { userShell } from '../environment.ts';
import { withNewFile } from '../new-file.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import { type ClusterFlags, withCluster } from '../target/cluster.ts';
import { type EscapeOptions, parseArgument } from './escaping.ts';
import { warnIfExpensive } from './expensive-replay.ts';

export interface ManifestFlags extends ClusterFlags, EscapeOptions {
  json?: true;
  namespace?: string;
  kind?: string;
  name?: string;
  prefix?: string;
  store?: string;
  rev?: number;
  /** Undefined if the user made no choice. Skipped Secrets are then a failure. */
  secrets?: boolean;
  generated?: true;
  deleted?: true;
  definitions?: true;
  keepAssigned?: true;
  encryptionConfig?: string;
  output?: string;
}

const DEADLINE =
  'Note: the next compactions destroy this history, by default within 5 to 10 minutes of the deletion. Save a snapshot to keep it.\n';

const NEXT_STEPS: Partial<Record<ManifestNote['id'], string>> = {
  skippedSecret: ' Add --secrets to include them, or --no-secrets to accept this.',
  skippedEncrypted: ' Pass it in --encryption-config.',
  skippedUnchecked: ' If it is encrypted, add --encryption-config.',
  skippedOwned: ' Add --generated to include them.',
  skippedFinished: ' Add --generated to include them.',
  skippedDeleted: ' Add --deleted to include them.',
  skippedUndecoded: ' Read them with raftdeck keys get KEY --decode yaml.',
  skippedForeign: ' Read them with raftdeck keys get KEY --decode yaml.',
  needsNamespace: ' Create any that are missing, or add --definitions.',
  needsDefinition: ' Install any that are missing, or add --definitions.',
  removedClusterIp: ' Add --keep-assigned to keep them.',
  removedNodePorts: ' Add --keep-assigned to keep them.',
};

/** Resolves with exit code 1 if an object was skipped that the cluster will not re-create. */
export async function exportManifests(
  args: readonly string[],
  given: ManifestFlags,
  output: Output,
): Promise<number> {
  const flags = { ...given };
  if (flags.output === '-') delete flags.output;
  if (flags.json === true && flags.output === undefined) {
    throw new UsageError('--json prints a report instead of the manifests', 'add --output FILE');
  }
  const input = {
    scope: scopeOf(args, flags),
    revision: flags.rev,
    secrets: flags.secrets === true,
    generated: flags.generated === true,
    deleted: flags.deleted === true,
    definitions: flags.definitions === true,
    keepAssigned: flags.keepAssigned === true,
    encryptionConfig: await readConfiguration(flags.encryptionConfig),
  };
  return withCluster({ ...flags, isScan: true }, output, async ({ client, clusterId }) => {
    /** `write` resolves with false once the reader has gone. */
    const exportTo = async (write: (text: string) => Promise<boolean>) => {
      let report: ManifestReport | undefined;
      const take = async (item: ManifestItem): Promise<boolean> => {
        if (item.kind === 'chunk') return !(await write(item.text));
        report = item.report;
        return false;
      };
      await warnIfExpensive(output, (ifExpensive) =>
        client.follow('kubernetesStore.manifests', { clusterId, ...input, ifExpensive }, take),
      );
      if (report === undefined) return undefined;
      if (report.isBeforeDeletion && flags.snapshot === undefined) output.err(DEADLINE);
      if (report.notes.some(({ id }) => REVISION_DOUBTS.includes(id)))
        output.err('Warning: this export may be incomplete.\n');
      output.err(notesOf(report, flags));
      if (report.objects === 0) throw failure('NotFound', 'every object was skipped');
      return report;
    };
    const { output: name = '-' } = flags;
    const file = name === '-' ? undefined : resolve(name);
    const report = await (file === undefined
      ? exportTo((text) => output.write(text))
      : withNewFile(file, (handle) => exportTo((text) => handle.writeFile(text).then(() => true))));
    if (report === undefined) return EXIT_OK;
    if (file === undefined) output.err(`${summaryOf(report)}\n`);
    else if (flags.json === true) output.out(jsonLine({ file, ...report }));
    else output.out(`${summaryOf(report)}, written to ${file}\n`);
    if (flags.json !== true) output.err(stepsOf(report, file));
    if (!report.notes.some((note) => isFailure(note, flags))) return EXIT_OK;
    if (file !== undefined)
      output.err(`Before you repeat the export, delete ${file} or choose another --output.\n`);
    return EXIT_FAILURE;
  });
}

/** A doubt about the revision is only a warning, because the export has all objects of the revision that it names. */
function isFailure({ id }: ManifestNote, flags: ManifestFlags): boolean {
  if (id === 'skippedSecret') return flags.secrets === undefined;
  return LOSSES.includes(id) && !REVISION_DOUBTS.includes(id);
}

function notesOf(
  { notes, objects, revision, earlierRevision }: ManifestReport,
  flags: ManifestFlags,
): string {
  const earlier =
    earlierRevision === undefined ? 'Use an older snapshot' : `Add --rev ${earlierRevision}`;
  const choice = ` ${earlier} for the state before the deletion, or --rev ${revision} for this one.`;
  const steps: typeof NEXT_STEPS = {
    ...NEXT_STEPS,
    recreated: choice,
    skippedRecreated: choice,
    skippedTerminating: ` ${earlier} for the state before the deletion.`,
  };
  if (flags.secrets === false) delete steps.skippedSecret;
  // Without objects there is no file that lists the rest.
  const limitOf = (note: ManifestNote): number =>
    objects === 0 ? note.count : note.examples.length;
  return notes
    .map((note) => `${describeNote(note, limitOf(note))}${steps[note.id] ?? ''}\n`)
    .join('');
}

function stepsOf(report: ManifestReport, file: string | undefined): string {
  const head = file === undefined ? ', with the output saved as FILE' : '';
  const steps = listSteps(report, file ?? 'FILE').flatMap(({ id, pipelines }, index) => [
    `${index + 1}. ${kubernetesMessage(id)}${pipelines.length > 0 ? ':' : '.'}`,
    ...pipelines.flatMap(linesOf),
  ]);
  return `\nTo recover the objects${head}:\n${steps.join('\n')}\n${kubernetesMessage('olderContent')}\n`;
}

/** cmd cannot quote every file name, but PowerShell is installed wherever cmd is. */
function linesOf(pipeline: Pipeline): string[] {
  const line = pipelineFor(userShell(), pipeline);
  if (line !== null) return [`     ${line}`];
  return [
    '   Your shell cannot quote this command, so run it in PowerShell:',
    `     ${pipelineFor('powershell', pipeline)}`,
  ];
}

function scopeOf(args: readonly string[], flags: ManifestFlags): ManifestScope {
  const { namespace, kind, name, prefix, store } = flags;
  const isByName = [namespace, kind, name, store].some((flag) => flag !== undefined);
  if ([args.length > 0, prefix !== undefined, isByName].filter(Boolean).length !== 1) {
    throw new UsageError(
      'select the objects in exactly one way',
      'give --namespace or --kind (or both), --prefix, or full keys',
    );
  }
  if (prefix !== undefined) return { kind: 'prefix', prefix: parseArgument(prefix, flags) };
  if (!isByName)
    return { kind: 'keys', keys: args.map((arg) => ({ key: parseArgument(arg, flags) })) };
  if (name !== undefined && kind === undefined) {
    throw new UsageError('--name needs --kind', 'add a kind, such as --kind Deployment');
  }
  return { kind: 'objects', store, namespace, resource: kind, name };
}

async function readConfiguration(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined;
  return readFile(file, 'utf8').catch((error: unknown) => {
    throw new CodedError('FileUnreadable', errorMessage(error));
  });
}

function summaryOf({ objects, revision, isBeforeDeletion }: ManifestReport): string {
  const count = objects === 1 ? '1 object' : `${objects} objects`;
  return `${count} as of revision ${revision}${isBeforeDeletion ? ' (before the deletion)' : ''}`;
}

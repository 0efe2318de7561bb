/** Implements `raftdeck doctor --log` and `--member-dir`, which examine a member's files and connect to nothing. */
import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { detectDeployment } from '#common/diagnosis/deployments.ts';
import { examineLog } from '#common/startup/examine.ts';
import { findPlannedCause, planFor, stepsOf } from '#common/startup/plan.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import type { CauseId, LogReport, Verdict } from '#contract/startup/verdict.ts';
import { startupMessage } from '#messages/startup.ts';
import { failure } from '#remote/failure.ts';
import { EXIT_OK, jsonLine, type Output, printError } from '../output/output.ts';
import { severityOf, verdictJson, verdictText } from './log-report.ts';
import { examineMemberDir, type MemberDir } from './member-dir.ts';
import {
  findCause,
  memberDirNotes,
  memberDirsJson,
  memberDirsText,
  memberName,
} from './member-dir-report.ts';
import { deploymentText, printable, stepsJson, stepsText } from './steps-report.ts';

const EXIT_FINDINGS = 1;
const EXIT_NOT_EXAMINED = 2;

export interface OfflineFlags {
  log?: string;
  memberDir?: string[];
  deployment?: DeploymentId;
  json?: true;
}

interface OfflineFinding {
  id: CauseId;
  severity: 'critical' | 'warning';
  member: string | null;
  title: string;
  evidence: { summary: string; line?: number; text?: string; path?: string };
}

export async function runOffline(flags: OfflineFlags, output: Output): Promise<number> {
  const logName = flags.log === '-' ? 'standard input' : (flags.log ?? '');
  const errors: unknown[] = [];
  let report: LogReport = { verdicts: [], notes: [] };
  try {
    if (flags.log !== undefined) report = await readLog(flags.log, logName, output);
  } catch (error) {
    errors.push(error);
  }
  const dirs: MemberDir[] = [];
  for (const path of new Set(flags.memberDir)) dirs.push(await examineMemberDir(path));
  errors.push(...dirs.flatMap(({ error }) => (error === null ? [] : [error])));

  const { verdicts } = report;
  const findings = [
    ...verdicts.flatMap(logFinding),
    ...dirs.flatMap((dir) => dirFinding(dir, dirs)),
  ];
  const deployment = flags.deployment ?? findDeployment(verdicts, dirs);
  const steps = chooseSteps(verdicts, dirs, deployment);
  const hints =
    deployment === null ? verdicts.flatMap(({ deploymentNote }) => deploymentNote ?? []) : [];
  const notes = [...new Set([...report.notes, ...hints].map(({ text }) => text))];
  if (findings.length === 0 && verdicts.length > 0) {
    errors.push(failure('NotFound', `${logName} shows no known cause`));
  }
  const [error] = findings.length > 0 ? [] : errors;
  if (flags.json) {
    const code = error instanceof CodedError ? error.code : 'Internal';
    const result = {
      findings,
      steps: stepsJson(steps),
      deployment,
      ...(flags.log !== undefined && { logs: verdicts.map(verdictJson) }),
      ...(dirs.length > 0 && memberDirsJson(dirs)),
      notes: [...notes, ...memberDirNotes(dirs)],
      ...(error !== undefined && { error: { code, message: errorMessage(error) } }),
    };
    output.out(jsonLine(result));
  } else {
    const blocks = [
      ...verdicts.map((verdict) => verdictText(verdict, logName)),
      ...(notes.length > 0 ? [`${printable(notes.map((note) => `Note: ${note}`))}\n`] : []),
      ...(dirs.length > 0 ? [memberDirsText(dirs)] : []),
    ];
    output.out(blocks.join('\n') + planHeading(steps, findings) + stepsText(steps));
    output.out(deploymentText(steps, deployment));
  }
  for (const each of errors) printError(output, each);
  if (findings.length > 0) return EXIT_FINDINGS;
  return errors.length > 0 ? EXIT_NOT_EXAMINED : EXIT_OK;
}

/** Throws unless the input is a log of etcd. */
async function readLog(path: string, name: string, output: Output): Promise<LogReport> {
  if (path === '-' && process.stdin.isTTY) {
    const key = process.platform === 'win32' ? 'Ctrl-Z and Enter' : 'Ctrl-D';
    output.err(`Paste the log, and then press ${key} on a new line.\n`);
  }
  const source = path === '-' ? process.stdin : createReadStream(expandHome(path));
  const report = await examineLog(source).catch((error: unknown) => {
    const isFolder = systemErrorCode(error) === 'EISDIR';
    throw new CodedError('FileUnreadable', `cannot read ${name}: ${errorMessage(error)}`, {
      hint: isFolder ? 'for a data folder, use --member-dir' : 'check the path and its permissions',
    });
  });
  if (report.verdicts.length > 0) return report;
  const hint = report.notes.map(({ text }) => text).join(' ');
  throw failure('InvalidArgument', `${name} is not a readable log of etcd`, hint);
}

function logFinding(verdict: Verdict): OfflineFinding[] {
  const cause = findPlannedCause(verdict);
  if (cause === null) return [];
  const { id, title, quote } = cause;
  const evidence = { summary: quote.message, line: quote.line, text: quote.text };
  const member = verdict.member ?? verdict.source;
  // The cause of an earlier start may have been repaired since.
  const severity = verdict.cause === null ? 'warning' : severityOf(verdict);
  return [{ id, severity, member, title: title.text, evidence }];
}

function dirFinding(dir: MemberDir, all: readonly MemberDir[]): OfflineFinding[] {
  const cause = findCause(dir);
  if (cause === null) return [];
  const { id, summary } = cause;
  const title = startupMessage(`title.${id}`).text;
  const evidence = { summary: `${dir.path}: ${summary}`, path: dir.path };
  return [{ id, severity: 'critical', member: dirMember(dir, all), title, evidence }];
}

function dirMember(dir: MemberDir, all: readonly MemberDir[]): string | null {
  return memberName(dir, all) ?? dir.identity?.memberId ?? null;
}

/** An excerpt of one member's log may not show the deployment that another's does. */
function findDeployment(
  verdicts: readonly Verdict[],
  dirs: readonly MemberDir[],
): DeploymentId | null {
  const ofPaths = detectDeployment(dirs.map(({ path }) => resolve(path)));
  const all = [ofPaths, ...verdicts.map(({ deployment }) => deployment)];
  const [found = null, other] = new Set(all.filter((one) => one !== null));
  return other === undefined ? found : null;
}

/**
 * Returns one plan, because the plans of two members could remove both. Repairs that keep a member's data come first:
 * they restore the quorum that replacing another member needs.
 */
function chooseSteps(
  verdicts: readonly Verdict[],
  dirs: readonly MemberDir[],
  deployment: DeploymentId | null,
): Step[] {
  const ofDirs = dirs.flatMap((dir) => {
    const cause = findCause(dir)?.id ?? null;
    const hasPeers = dirs.some(
      ({ identity }) =>
        identity?.clusterId === dir.identity?.clusterId &&
        identity?.memberId !== dir.identity?.memberId,
    );
    const membership = hasPeers ? 'cluster' : 'unknown';
    const member = dirMember(dir, dirs);
    if (cause === null) return [];
    return [planFor(cause, { member, membership, outcome: 'failed', isLocal: false, deployment })];
  });
  const plansIf = (test: (verdict: Verdict) => boolean) =>
    verdicts.filter(test).map((verdict) => stepsOf(verdict, deployment));
  const failed = plansIf(({ cause, outcome }) => cause !== null && outcome === 'failed');
  const keepsData = (steps: Step[]) =>
    !steps.some(({ id }) => /^(start-empty|restore-backup|repeat-restore)$/.test(id));
  const plans = [
    ...failed.filter(keepsData),
    ...failed,
    ...ofDirs,
    ...plansIf(({ cause }) => cause !== null),
    ...plansIf((verdict) => findPlannedCause(verdict) !== null),
    ...plansIf(({ outcome }) => outcome !== 'serving'),
    ...plansIf(() => true),
  ];
  return plans[0] ?? [];
}

function planHeading([first]: readonly Step[], findings: readonly OfflineFinding[]): string {
  const [member] = first?.members ?? [];
  if (member === undefined || new Set(findings.map((each) => each.member)).size < 2) return '';
  const line = `Repair one member at a time, and then examine the others again. These steps are for ${member}.`;
  return `\n${printable([line])}\n`;
}

/** Implements `raftdeck doctor --upgrade`. */
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { UpgradeReport } from '#contract/diagnosis/upgrade.ts';
import { jsonLine, type Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { commandLineFor, connectionNotes } from './plan-commands.ts';
import { deploymentText, printable, stepsJson, stepsText } from './steps-report.ts';

const EXIT_CODES = { yes: 0, no: 1, unknown: 2 } as const;
const RESULT_COLUMNS = 9;

export interface UpgradeFlags {
  download?: true;
  metricsEndpoints?: string[];
  deployment?: DeploymentId;
  json?: true;
}

export async function runUpgradeCheck(
  { client, clusterId, route: given }: Target,
  { download, deployment, metricsEndpoints, json }: UpgradeFlags,
  output: Output,
): Promise<number> {
  output.err('Examining the cluster for about 10 s, and then its databases…\n');
  if (download) output.err('Reading a large database can take several minutes.\n');
  const [examined, report] = await Promise.all([
    client.call('diagnosis.run', { clusterId, depth: 'progress' }),
    client.call('diagnosis.upgrade', { clusterId, download, deployment, metricsEndpoints }),
  ]);
  const overview = { ...examined, diagnosis: { ...examined.diagnosis, steps: report.steps } };
  const route = { credentials: [], ...given, metricsEndpoints };
  const commandLine = commandLineFor(overview, route);
  const notes = connectionNotes(overview, route);
  if (json) {
    const steps = stepsJson(report.steps, commandLine);
    output.out(
      jsonLine({ ...checksJson(report), steps, deployment: report.deployment ?? null, notes }),
    );
  } else {
    const noted = notes.map((note) => `\nNote: ${note}\n`).join('');
    output.out(checksText(report) + noted + stepsText(report.steps, commandLine));
    output.out(deploymentText(report.steps, report.deployment));
  }
  return EXIT_CODES[report.result];
}

function checksJson({ target, result, summary, checks }: UpgradeReport): object {
  return {
    target,
    result,
    summary: summary.text,
    checks: checks.map((check) => ({
      ...check,
      title: check.title.text,
      details: check.details.map(({ members, phrase }) => ({ members, text: phrase.text })),
    })),
  };
}

function checksText({ summary, checks }: UpgradeReport): string {
  const lines = checks.flatMap(({ id, title, result, details }) => [
    `  ${result.padEnd(RESULT_COLUMNS)}${title.text} (${id})`,
    ...details.map(({ members, phrase }) => {
      const names = members.length > 0 ? `${members.join(', ')}: ` : '';
      return `    ${' '.repeat(RESULT_COLUMNS)}${names}${phrase.text}`;
    }),
  ]);
  return `${printable([summary.text, ...lines])}\n`;
}

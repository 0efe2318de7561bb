import { homedir, release, totalmem } from 'node:os';
import { zipSync } from 'fflate';
import type { AppInfo, Diagnostics, Settings } from '#contract/app/app.ts';
import type { LogLine } from '#contract/logs/logs.ts';
import type { Cluster } from '../clusters/cluster.ts';
import { about } from './about.ts';
import type { AppLog } from './app-log.ts';
import { Redactor } from './redact.ts';

/** The number of log lines included for each node and for the app. */
const MAX_LINES = 2_000;

export interface DiagnosticsSources {
  info: AppInfo;
  settings: Settings;
  clusters: readonly Pick<Cluster, 'id' | 'kind' | 'supervisor' | 'monitor'>[];
  log: Pick<AppLog, 'lines'>;
  nowMs: number;
  home?: string;
}

const README = `Diagnostic data about Raftdeck and its clusters, for troubleshooting.

Redacted: passwords, tokens, certificates, users, home folders, and the values of keys.
Not redacted: cluster names and addresses, and key names that appear in logs.
`;

/** Builds the diagnostics from the current state. The zip contains exactly the entries in `files`. */
export async function collectDiagnostics(sources: DiagnosticsSources): Promise<Diagnostics> {
  const { info, settings, clusters, log, nowMs } = sources;
  const redactor = new Redactor(sources.home ?? homedir());
  const json = (value: unknown) => `${JSON.stringify(redactor.data(value), null, 2)}\n`;
  const machine = { osRelease: release(), memoryBytes: totalmem() };
  const files = new Map<string, string>([
    ['README.txt', README],
    ['app.json', json({ ...info, ...machine, about: await about(info.version) })],
    ['settings.json', json(settings)],
    [
      'app.log',
      log
        .lines(MAX_LINES)
        .map((line) => `${redactLine(line, redactor)}\n`)
        .join(''),
    ],
  ]);
  for (const { id, kind, supervisor, monitor } of clusters) {
    const folder = `clusters/${id}`;
    files.set(`${folder}/overview.json`, json({ kind, ...monitor.overview() }));
    if (supervisor === null) continue;
    files.set(`${folder}/definition.json`, json(supervisor.definition));
    for (const { name } of supervisor.definition.nodes) {
      const lines = supervisor.logs(name).query({ limit: MAX_LINES });
      files.set(`${folder}/${name}.log`, lines.map((line) => logLine(line, redactor)).join(''));
    }
  }
  const entries = [...files].map(([path, text]) => [path, Buffer.from(text)] as const);
  const time = new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-');
  return {
    fileName: `raftdeck-diagnostics-${time}.zip`,
    zip: zipSync(Object.fromEntries(entries), { mtime: asUtc(nowMs) }),
    files: entries.map(([path, content]) => ({ path, bytes: content.length })),
    redactions: redactor.count,
  };
}

/** Redacts a JSON line by its fields, which is more reliable than matching patterns. */
function redactLine(line: string, redactor: Redactor): string {
  try {
    return JSON.stringify(redactor.data(JSON.parse(line)));
  } catch {
    return redactor.text(line);
  }
}

function logLine({ atMs, level, message, fields }: LogLine, redactor: Redactor): string {
  const time = atMs === null ? null : new Date(atMs).toISOString();
  return `${JSON.stringify(redactor.data({ time, level, msg: message, ...fields }))}\n`;
}

/** Zip files store local times, which would reveal the user's time zone. */
function asUtc(nowMs: number): Date {
  return new Date(nowMs + new Date(nowMs).getTimezoneOffset() * 60_000);
}

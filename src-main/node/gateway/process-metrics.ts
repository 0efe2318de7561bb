import { readdirSync, readFileSync } from 'node:fs';
import { orElse } from '#base/or-else.ts';
import type { MetricsText } from '../metrics/text.ts';

const KIB = 1_024;

/** The metrics that Prometheus' client libraries export for every process. */
export function addProcessMetrics(text: MetricsText, startTimeMs: number): void {
  const cpu = process.cpuUsage();
  const seconds = (cpu.user + cpu.system) / 1e6;
  text.add('process_cpu_seconds_total', 'counter', 'User and system CPU time.', seconds);
  const gauge = (name: string, help: string, value: number | undefined) => {
    if (value !== undefined) text.add(`process_${name}`, 'gauge', help, value);
  };
  gauge('resident_memory_bytes', 'Resident memory.', process.memoryUsage.rss());
  gauge('start_time_seconds', 'Start time since the epoch.', startTimeMs / 1e3);
  // The remaining metrics are cheap to read only on Linux.
  const virtualKib = numberIn('/proc/self/status', /^VmSize:\s+(\d+)/m);
  gauge('virtual_memory_bytes', 'Address space.', virtualKib && virtualKib * KIB);
  gauge('open_fds', 'Open file descriptors.', countOpenFds());
  gauge('max_fds', 'Maximum number of open file descriptors.', maxOpenFiles());
}

/** Returns undefined except on Linux. */
export function maxOpenFiles(): number | undefined {
  return numberIn('/proc/self/limits', /^Max open files\s+(\d+)/m);
}

function numberIn(path: string, pattern: RegExp): number | undefined {
  const found = orElse(() => pattern.exec(readFileSync(path, 'utf8'))?.[1], undefined);
  return found === undefined ? undefined : Number(found);
}

function countOpenFds(): number | undefined {
  return orElse(() => readdirSync('/proc/self/fd').length, undefined);
}

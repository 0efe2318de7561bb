/** Makes the commands of a plan work in the shell in which the cluster was examined. */

import { commandWords } from '#common/diagnosis/step-command.ts';
import { commandFor } from '#common/shell/command.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import type { StepCommand } from '#contract/diagnosis/steps.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { ownProgram } from '#services/app/own-program.ts';
import { userShell } from '../environment.ts';
import { type Route, selectionWords } from '../target/route.ts';
import type { CommandLine } from './steps-report.ts';

export function commandLineFor(overview: ClusterOverview, route: Route): CommandLine {
  const { credentials, protectedAs, metricsEndpoints } = route;
  const endpoints = route.addresses && lastingAddresses(overview, route.addresses);
  const selection = selectionWords(endpoints ? { ...route, endpoints } : route);
  const confirm = protectedAs?.guarded ? protectedAs.name : null;
  return (command) => {
    const invocation = { program: ownProgram(), selection, credentials, confirm };
    const isDoctor = command.args[0] === 'doctor';
    const metrics =
      isDoctor && metricsEndpoints ? ['--metrics-endpoints', `${metricsEndpoints}`] : [];
    return commandFor(userShell(), { words: [...commandWords(command, invocation), ...metrics] });
  };
}

/** Returns what the user has to know about the connection before running the commands. */
export function connectionNotes(overview: ClusterOverview, route: Route): string[] {
  const commands = overview.diagnosis.steps.flatMap(({ command }) => command ?? []);
  const has = (...kinds: StepCommand['access'][]) =>
    commands.some(({ access }) => kinds.includes(access));
  const { protectedAs, cluster, dataDir, promptsFor } = route;
  const edit = (wanted: string, ...flags: string[]) => {
    const folder = dataDir === undefined ? [] : ['--data-dir', dataDir];
    const confirm = protectedAs?.guarded ? ['--confirm', protectedAs.name] : [];
    const words = [...ownProgram(), 'connections', 'edit', wanted, ...flags, ...folder, ...confirm];
    return commandFor(userShell(), { words }) ?? 'edit the connection';
  };
  const notes: string[] = [];
  const prompts = promptsFor !== undefined || commands.some(({ user }) => user !== undefined);
  if (prompts && has('read', 'write')) {
    notes.push('The commands prompt for the password. Without a terminal, set ETCDCTL_PASSWORD.');
  }
  if (protectedAs?.readOnly && has('write', 'process')) {
    const how =
      protectedAs.kind === 'remote' ? edit(protectedAs.id, '--no-read-only') : 'use the app';
    notes.push(`The cluster is read-only in Raftdeck. To allow these changes: ${how}`);
  }
  if (cluster !== undefined && overview.cluster.kind === 'remote') {
    const addresses = lastingAddresses(overview, overview.cluster.endpoints);
    if (addresses !== undefined) {
      const how = edit(cluster, '--endpoints', addresses);
      notes.push(`The connection needs the addresses of the members that stay. First run: ${how}`);
    }
  }
  return notes;
}

/** Returns other addresses if the given ones would stop working during the plan, or include a former member's. */
function lastingAddresses(
  { diagnosis: { findings, steps }, nodes }: ClusterOverview,
  given: readonly string[],
): string | undefined {
  const stale = findings.flatMap((finding) => factsOf(finding, 'address')?.url ?? []);
  const leaving = steps
    .filter(({ id }) => id === 'remove-member' || id === 'set-aside')
    .flatMap(({ members }) => members);
  const isStaying = ({ name, reach }: NodeView) => reach === 'answers' && !leaving.includes(name);
  const isLeaving = (url: string) =>
    nodes.some(({ name, clientUrl }) => clientUrl === url && leaving.includes(name));
  const kept = given.filter((url) => !stale.includes(url));
  const added = kept.every(isLeaving) ? nodes.filter(isStaying).map((node) => node.clientUrl) : [];
  const isChanged = kept.length < given.length || added.length > 0;
  return isChanged ? [...kept, ...added].join() || undefined : undefined;
}

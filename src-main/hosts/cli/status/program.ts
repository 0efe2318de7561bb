/** Defines the flags of `raftdeck status`. */
import type { Command } from 'commander';
import type { Actions } from '../actions.ts';
import { addSelection, nonEmpty } from '../options.ts';

const STATUS_HELP = `
If no flag or variable selects a cluster and several are saved, it prints one line for each.
BEHIND counts the log entries that a member has not applied yet, and "-" means unknown.
It waits 3 s for a member, or twice as long if none responds; --dial-timeout changes that,
and also waits for a server that is still starting, or with --all-members for every member.

Examples:
  raftdeck status prod
  raftdeck status --endpoints 10.0.0.1:2379 --json
  raftdeck status prod --all-members --dial-timeout 1m    after a member's restart

Exit codes: 0 the cluster serves writes, as far as this user can see; 1 it does not, or it cannot
be reached or logged in to, or only a learner responds; 2 invalid usage.`;

export function addStatus(program: Command, actions: Actions): void {
  addSelection(program.command('status'))
    .description('show the health, the members and the alarms of any cluster')
    .argument('[name]', 'the same as --cluster', nonEmpty)
    .option('--all-members', 'also exit with 1 unless every member responds and works')
    .option('--json', 'print one line of JSON')
    .addHelpText('after', STATUS_HELP)
    .action(actions.load(async () => (await import('./status.ts')).showStatus));
}

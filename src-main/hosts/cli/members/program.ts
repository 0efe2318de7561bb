/** Defines the flags of `raftdeck members`. */
import { type Command, InvalidArgumentError } from 'commander';
import { parsePeerUrls } from '#contract/members/peer-url.ts';
import type { Actions } from '../actions.ts';
import { deploymentOption } from '../doctor/program.ts';
import { addConnection, addSelection, nonEmpty } from '../options.ts';

const MEMBER_HELP = 'name, ID or peer URL of the member';
const FORCE_HELP = 'proceed although the quorum may be lost';

const REMOVE_HELP = `
Refuses if the remaining members are not a working quorum, or if the members' data differs and this
member may have the right data. Databases of up to 100 MiB are compared first. A removed member
cannot rejoin with its data. The data folder of a local node is kept.

Examples:
  raftdeck members remove etcd-2 --cluster prod
  raftdeck members remove 8e9e05c52164694d --cluster prod`;

const ADD_HELP = `
Adds a learner, which does not count towards the quorum, and prints the settings with which to start
it on an empty data folder. Promote it once it runs. A local cluster needs no --peer-urls, and starts
and promotes the new node itself.

Examples:
  raftdeck members add --peer-urls https://10.0.0.4:2380 --name etcd-4 --cluster prod
  raftdeck members add --cluster dev`;

const PROMOTE_HELP = `
Waits up to 30 seconds for the learner to catch up.

Examples:
  raftdeck members promote etcd-4 --cluster prod`;

const UPDATE_HELP = `
Changes the address at which the other members connect to this one. Refuses if the quorum would be lost
while the member does not listen there, unless its command line shows that it already does.

Examples:
  raftdeck members update etcd-2 --peer-urls https://10.0.0.9:2380 --cluster prod`;

const MOVE_HELP = `
Examples:
  raftdeck members move-leader etcd-2 --cluster prod`;

export function addMembers(program: Command, actions: Actions): void {
  const members = program
    .command('members')
    .description(
      'list, add, promote, update and remove the members of any cluster, with a check of the quorum',
    );
  const define = (name: string, description: string, help: string) =>
    addConnection(members.command(name))
      .description(description)
      .option('--json', 'print the result as one line of JSON')
      .addHelpText('after', help);
  const load = () => import('./members.ts');
  addSelection(members.command('list'))
    .description('list the members, as raftdeck status does')
    .option('--json', 'print one line of JSON per member')
    .action(actions.load(async () => (await import('../status/status.ts')).listMembers));
  define('add', 'add a member as a learner', ADD_HELP)
    .option('--peer-urls <list>', 'comma-separated peer URLs of the new member', peerUrls)
    .option('--name <name>', 'its name in the printed settings (default: a new name)', memberName)
    .addOption(deploymentOption('print the settings in the form that this deployment stores'))
    .option('--force', FORCE_HELP)
    .action(actions.load(async () => (await load()).addMember));
  define('promote', 'make a learner a voting member', PROMOTE_HELP)
    .argument('<member>', MEMBER_HELP, nonEmpty)
    .option('--force', FORCE_HELP)
    .action(actions.load(async () => (await load()).promoteMember));
  define('remove', 'remove a member permanently', REMOVE_HELP)
    .argument('<member>', MEMBER_HELP, nonEmpty)
    .option('-y, --yes', 'confirm without a prompt')
    .option('--force', 'proceed although the quorum or the right data may be lost')
    .option('--prepared', "the member is not stale, or doctor's restarts are done")
    .action(actions.load(async () => (await load()).removeMember));
  define('update', "change a member's peer URLs", UPDATE_HELP)
    .argument('<member>', MEMBER_HELP, nonEmpty)
    .requiredOption('--peer-urls <list>', 'comma-separated new peer URLs', peerUrls)
    .option('--force', FORCE_HELP)
    .action(actions.load(async () => (await load()).updateMember));
  define('move-leader', 'make a member the leader', MOVE_HELP)
    .argument('<member>', MEMBER_HELP, nonEmpty)
    .action(actions.load(async () => (await load()).moveLeader));
}

function peerUrls(value: string): string[] {
  const urls = parsePeerUrls(value);
  if (urls !== null) return urls;
  throw new InvalidArgumentError('It must be a list of URLs such as https://10.0.0.4:2380.');
}

/** These characters separate the entries of --initial-cluster. */
function memberName(value: string): string {
  if (!/[=,]/.test(value)) return nonEmpty(value);
  throw new InvalidArgumentError('It must not contain "=" or ",".');
}

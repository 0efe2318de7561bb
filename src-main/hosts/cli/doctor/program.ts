/** Defines the flags of `raftdeck doctor`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { DEPLOYMENT_IDS } from '#contract/diagnosis/deployments.ts';
import type { Actions } from '../actions.ts';
import { addresses, addSelection, folder, nonEmpty } from '../options.ts';
import type { DoctorFlags } from './doctor.ts';
import type { OfflineFlags } from './offline.ts';

const DOCTOR_HELP = `
Samples the cluster for about 10 s, writes nothing to it, and ends within 20 s unless --hash or --upgrade is given.
Both times grow with a round trip of more than 250 ms, and by up to two minutes if this machine is overloaded.
A check that cannot run is listed as skipped, with the reason.
For a member that will not start, --log and --member-dir read its files instead, and change nothing.

Examples:
  raftdeck doctor --cluster prod
  raftdeck doctor --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key
  raftdeck doctor --cluster k3s --metrics-endpoints http://127.0.0.1:2381 --json
  raftdeck doctor --cluster prod --upgrade
  journalctl -u etcd | raftdeck doctor --log -
  raftdeck doctor --member-dir copies/m1 --member-dir copies/m2

Exit codes: 0 no warning or critical finding, 1 such a finding, 2 the cluster could not be examined,
or the log shows no known cause. With --upgrade: 0 yes, 1 no, 2 unknown.`;

/** The flags that only apply to a running cluster. */
const ONLINE_FLAGS = ['cluster', 'endpoints', 'metricsEndpoints', 'hash'];

function oneLog(value: string, before: string | undefined): string {
  if (before === undefined) return nonEmpty(value);
  throw new InvalidArgumentError('Examine one log at a time.');
}

export function deploymentOption(description: string): Option {
  return new Option('--deployment <kind>', description).choices(DEPLOYMENT_IDS);
}

export function addDoctor(program: Command, actions: Actions): void {
  const command = program
    .command('doctor')
    .description('examine a cluster, and name the cause of each problem')
    .option('--metrics-endpoints <list>', 'addresses that serve /metrics instead', addresses)
    .option('--hash', "compare the members' data at any size (default: up to 100 MiB)")
    .option('--no-hash', "do not compare the members' data")
    .addOption(
      new Option('--log <file>', "name the cause from a member's log; - reads standard input")
        .argParser(oneLog)
        .conflicts(ONLINE_FLAGS),
    )
    .addOption(
      new Option('--member-dir <dir>', "check a stopped member's data folder; repeat to compare")
        .argParser((value: string, before: string[] = []) => [...before, folder(value)])
        .conflicts(ONLINE_FLAGS),
    )
    .addOption(
      new Option(
        '--upgrade',
        'check whether the cluster can run the next minor version of etcd',
      ).conflicts(['log', 'memberDir', 'hash']),
    )
    .addOption(
      new Option(
        '--download',
        'with --upgrade: read and compare databases of any size (default: up to 100 MiB)',
      ).implies({ upgrade: true }),
    )
    .addOption(deploymentOption('write the steps for this deployment (default: the detected one)'))
    .option('--json', 'print the result or the error as one line of JSON');
  addSelection(command)
    .addHelpText('after', DOCTOR_HELP)
    .action(async (flags: DoctorFlags & OfflineFlags) => {
      if (flags.log !== undefined || flags.memberDir !== undefined) {
        const { runOffline } = await import('./offline.ts');
        return actions.report(await runOffline(flags, actions.output));
      }
      const { runDoctor } = await import('./doctor.ts');
      actions.report(await runDoctor(flags, actions.output));
    });
}

/** Defines the flags of `raftdeck doctor`. */
import type { Command } from 'commander';
import { addresses, addSelection } from '../options.ts';
import type { Output } from '../output/output.ts';
import type { DoctorFlags } from './doctor.ts';

const DOCTOR_HELP = `
Samples the cluster for about 10 s, writes nothing to it, and ends within 20 s unless --hash is given.
A check that cannot run is listed as skipped, with the reason.

Examples:
  raftdeck doctor --cluster prod
  raftdeck doctor --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key
  raftdeck doctor --cluster k3s --metrics-endpoints http://127.0.0.1:2381 --json

Exit codes: 0 no warning or critical finding, 1 such a finding, 2 the cluster could not be examined.`;

export function addDoctor(program: Command, output: Output, report: (code: number) => void): void {
  const command = program
    .command('doctor')
    .description('examine a cluster, and name the cause of each problem')
    .option('--metrics-endpoints <list>', 'addresses that serve /metrics instead', addresses)
    .option('--hash', "compare the members' data at any size (default: up to 100 MiB)")
    .option('--no-hash', "do not compare the members' data")
    .option('--json', 'print the result or the error as one line of JSON');
  addSelection(command)
    .addHelpText('after', DOCTOR_HELP)
    .action(async (flags: DoctorFlags) => {
      const { runDoctor } = await import('./doctor.ts');
      report(await runDoctor(flags, output));
    });
}

/** Defines the flags of `raftdeck keys manifests`. */
import type { Command } from 'commander';
import type { Actions } from '../actions.ts';
import { integer, nonEmpty } from '../options.ts';

const HELP = `
Without --rev, a deleted namespace, kind or object is exported as it was before its deletion.
The export prints the kubectl commands that create the missing objects.

Examples:
  raftdeck keys manifests --snapshot backup.db --namespace shop --secrets -o shop.yaml
  raftdeck keys manifests --namespace shop --kind Deployment --name web -o web.yaml`;

/** `command` already has the flags that select a cluster. */
export function addManifests(command: Command, actions: Actions): void {
  command
    .description('export Kubernetes objects as YAML for kubectl')
    .argument('[keys...]', 'full keys')
    .option('-n, --namespace <name>', 'the objects in this namespace', nonEmpty)
    .option('--kind <kind>', 'kinds as kubectl names them, such as deploy,pvc', nonEmpty)
    .option('--name <name>', 'one object of that kind', nonEmpty)
    .option('--prefix <prefix>', 'the objects whose keys have this prefix')
    .option('--store <prefix>', "the API server's --etcd-prefix (default: detected)", nonEmpty)
    .option('--rev <revision>', 'read at this revision', integer(1, Number.MAX_SAFE_INTEGER))
    .option('--secrets', 'write Secrets in clear text')
    .option('--no-secrets', 'skip Secrets without failing')
    .option(
      '--generated',
      'include objects that the cluster re-creates, and finished Jobs and Pods',
    )
    .option('--deleted', 'also include deleted objects that are still in the history')
    .option('--definitions', 'add the CRDs and namespaces that the objects need')
    .option('--keep-assigned', 'keep assigned cluster IPs, node ports and nodes')
    .option('--encryption-config <file>', "the API server's EncryptionConfiguration", nonEmpty)
    .option('-o, --output <file>', 'a new file with mode 0600 (default: stdout)', nonEmpty)
    .addHelpText('after', HELP)
    .action(actions.load(async () => (await import('./manifests.ts')).exportManifests));
}

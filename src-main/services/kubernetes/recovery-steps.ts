/**
 * Collects the kubectl commands that a recovery needs before and after the file is applied. The cluster may change
 * between the export and a command, so each command checks its own condition. It also has only one target, so that its
 * rejection affects no other.
 */
import type { RecoveryStep } from '#contract/kubernetes/manifests.ts';

/** Names come from the store, and must not be read as a flag, a selector or YAML. */
const NAME = /^[a-z\d][\w.-]*$/i;
/** YAML 1.1 may read these names as a number, a date, a boolean or null. */
const NOT_A_STRING = /^(\d.*|y|n|yes|no|on|off|true|false|null)$/i;

export class RecoverySteps {
  /** The commands of each step, by their text. */
  readonly #steps = new Map<RecoveryStep['id'], Map<string, string[]>>();

  /** A terminating namespace rejects new objects. The command returns immediately for an active or absent one. */
  waitForNamespace(name: string): void {
    const selector = `--field-selector=metadata.name=${name},status.phase=Terminating`;
    this.#add('stepWait', [name], ['wait', 'namespace', selector, '--for=delete', '--timeout=10m']);
  }

  /** No selector matches only a terminating definition. One that exists again takes the entire timeout, so that is short. */
  waitForDefinition(name: string): void {
    this.#add('stepWait', [name], ['wait', `crd/${name}`, '--for=delete', '--timeout=1m']);
  }

  /**
   * A released volume stays reserved for the UID of its deleted claim. Without the UID, it is reserved for the claim's
   * name. Removing the UID from a bound volume would make its claim Lost.
   */
  bindVolume(volume: string, claim: { namespace: string; name: string }): void {
    const operations = [
      requires('/status/phase', 'Released'),
      requires('/spec/claimRef/namespace', claim.namespace),
      requires('/spec/claimRef/name', claim.name),
      '{op: remove, path: /spec/claimRef/uid}',
    ];
    this.#add(
      'stepBind',
      [volume, claim.namespace, claim.name],
      ['patch', `pv/${volume}`, '--type=json', '-p', `[${operations.join(', ')}]`],
    );
  }

  report(): RecoveryStep[] {
    return [...this.#steps].map(([id, commands]) => ({ id, commands: [...commands.values()] }));
  }

  #add(id: RecoveryStep['id'], names: readonly string[], args: readonly string[]): void {
    if (!names.every((name) => NAME.test(name))) return;
    const commands = this.#steps.get(id) ?? new Map<string, string[]>();
    this.#steps.set(id, commands.set(args.join(' '), ['kubectl', ...args]));
  }
}

/** Returns a test of a JSON patch. It is written in YAML, because cmd cannot pass a double quote. */
function requires(path: string, value: string): string {
  return `{op: test, path: ${path}, value: ${NOT_A_STRING.test(value) ? `'${value}'` : value}}`;
}

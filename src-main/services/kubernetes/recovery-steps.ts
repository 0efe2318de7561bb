/**
 * Collects the kubectl commands that a recovery needs before and after it creates the objects. The cluster may change
 * between the export and a command, so each command checks its own condition. It also has only one target, so that its
 * rejection affects no other.
 */
import { hasHidden } from '#common/escapes.ts';
import { CREATE_FLAGS, DISOWN, GET_FLAGS, PATCH_FLAGS } from '#common/kubernetes/manifest-notes.ts';
import type { ManifestReport, Pipeline, RecoveryStep } from '#contract/kubernetes/manifests.ts';
import { isObject, type Json, type JsonObject } from '../kubernetes-codec/json.ts';
import { objectAt } from './clean-object.ts';

/** Names come from the store, and must not be read as a flag, a selector or YAML. */
const NAME = /^[a-z\d][\w.-]*$/i;
/** YAML 1.1 may read these names as a boolean or null. */
const NOT_A_STRING = /^(y|n|yes|no|on|off|true|false|null)$/i;
const PLAIN = /^[a-z/][\w./-]*$/i;

export class RecoverySteps {
  /** The commands of each step, by their text. */
  readonly #steps = new Map<RecoveryStep['id'], Map<string, string[]>>();
  readonly #accountPipelines: Pipeline[] = [];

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
      { op: 'remove', path: '/spec/claimRef/uid' },
    ];
    this.#add(
      'stepBind',
      [volume, claim.namespace, claim.name],
      ['patch', `pv/${volume}`, ...PATCH_FLAGS, '-p', toFlow(operations)],
    );
  }

  /**
   * The cluster creates a default service account itself, without settings. Each setting is added only if the account
   * lacks it, and no longer has the exported `uid`: the original account may have lost the setting on purpose.
   */
  restoreAccount(account: JsonObject, uid: string): void {
    const metadata = objectAt(account, 'metadata');
    const namespace = String(metadata.namespace);
    const settings = Object.entries({
      '/imagePullSecrets': account.imagePullSecrets,
      '/secrets': account.secrets,
      '/automountServiceAccountToken': account.automountServiceAccountToken,
      '/metadata/labels': metadata.labels,
      '/metadata/annotations': metadata.annotations,
    }).filter((setting): setting is [string, Json] => setting[1] !== undefined);
    if (settings.length === 0 || !NAME.test(namespace) || !NAME.test(uid)) return;
    const target = ['serviceaccount', 'default', `--namespace=${namespace}`];
    // A JSON patch cannot test for inequality. Older versions of kubectl read input that starts with a brace as JSON.
    const reference = toFlow({
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: 'default', namespace },
    });
    const ifRecreated = `go-template={{if ne .metadata.uid \`${uid}\`}}---{{println}}${reference}{{end}}`;
    this.#accountPipelines.push(
      // The controller may not have created the account yet. The dry run rejects an existing one without charging a quota.
      [
        ['kubectl', 'create', ...target, '--dry-run=server', '--save-config=false', '-o', 'yaml'],
        ['kubectl', 'create', '-f', '-', ...CREATE_FLAGS],
      ],
      ...settings.map(([path, value]) => {
        const patch = toFlow([requires(path, null), { op: 'add', path, value }]);
        return [
          ['kubectl', 'get', ...target, ...GET_FLAGS, '-o', ifRecreated],
          ['kubectl', 'patch', '-f', '-', ...PATCH_FLAGS, '-p', patch, '-o', 'yaml'],
          DISOWN,
        ];
      }),
    );
  }

  report(): Pick<ManifestReport, 'steps' | 'accountPipelines'> {
    const steps = [...this.#steps].map(([id, all]) => ({ id, commands: [...all.values()] }));
    return {
      ...(steps.length > 0 && { steps }),
      ...(this.#accountPipelines.length > 0 && { accountPipelines: this.#accountPipelines }),
    };
  }

  #add(id: RecoveryStep['id'], names: readonly string[], args: readonly string[]): void {
    if (!names.every((name) => NAME.test(name))) return;
    this.#steps.getOrInsertComputed(id, () => new Map()).set(args.join(' '), ['kubectl', ...args]);
  }
}

/** Returns a test of a JSON patch. Null stands for a missing field. */
function requires(path: string, value: string | null): JsonObject {
  return { op: 'test', path, value };
}

/** Returns one line of YAML. It avoids double quotes, which cmd cannot pass. */
function toFlow(value: Json): string {
  if (Array.isArray(value)) return `[${value.map(toFlow).join(', ')}]`;
  if (isObject(value)) {
    const fields = Object.entries(value).map(([name, item]) => `${toFlow(name)}: ${toFlow(item)}`);
    return `{${fields.join(', ')}}`;
  }
  if (typeof value !== 'string') return String(value);
  if (PLAIN.test(value) && !NOT_A_STRING.test(value)) return value;
  return hasHidden(value) ? JSON.stringify(value) : `'${value.replaceAll("'", "''")}'`;
}

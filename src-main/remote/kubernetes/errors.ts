/** Converts errors of the Kubernetes API to contract errors with a next step. */

import { CodedError, errorMessage } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import type { KubeRefusal } from '#contract/clusters/kubernetes.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { type MissingPermission, manifestFor } from './rbac.ts';

const UNAUTHORIZED = 401;
const NOT_FOUND = 404;
/** The text of the API server's authorization error. */
const FORBIDDEN =
  /(?:^|\s)User "(.+?)" cannot (\S+) resource "(.+?)" .*?(?:in the namespace "(.+?)"|$)/;

export function kubeError(
  code: ContractErrorCode,
  message: Text,
  hint?: Text,
): CodedError<ContractErrorCode> {
  return new CodedError(code, message, hint === undefined ? {} : { hint });
}

/** The user lacks an RBAC permission. */
export class KubeForbidden extends CodedError<ContractErrorCode> {
  readonly #missing: MissingPermission;

  constructor(missing: MissingPermission) {
    const { user, verb, resource, namespace } = missing;
    const message =
      namespace === null
        ? tunnelMessage('kubeForbiddenEverywhere', { user, verb, resource })
        : tunnelMessage('kubeForbidden', { user, verb, resource, namespace });
    super('PermissionDenied', message, { hint: tunnelMessage('kubeForbiddenHint') });
    this.#missing = missing;
  }

  /** Returns the message with a manifest that grants the permission, and read access to these Secrets. */
  refusal(secrets: readonly string[] = []): KubeRefusal {
    return { message: this.message, manifest: manifestFor(this.#missing, secrets) };
  }
}

/** The API server has no such object. */
export class KubeMissing extends CodedError<ContractErrorCode> {}

/** Converts an error response of the API server. */
export function apiFailure(status: number, body: string): CodedError<ContractErrorCode> {
  const details = messageOf(body);
  const [, user, verb = '', resource = '', namespace = null] = FORBIDDEN.exec(details) ?? [];
  if (user !== undefined) return new KubeForbidden({ user, verb, resource, namespace });
  const hint = tunnelMessage('kubectlHint');
  if (status === UNAUTHORIZED) {
    return kubeError(
      'Unauthenticated',
      tunnelMessage('kubeUnauthorized'),
      tunnelMessage('kubeUnauthorizedHint'),
    );
  }
  const message = tunnelMessage('kubeStatus', { status, details });
  if (status === NOT_FOUND) return new KubeMissing('NotFound', message, { hint });
  return kubeError('Unavailable', message, hint);
}

export function unreachable(server: URL, error: unknown): CodedError {
  if (error instanceof CodedError) return error;
  return kubeError(
    'Unavailable',
    tunnelMessage('kubeUnreachable', { host: server.host, cause: errorMessage(error) }),
    tunnelMessage('kubeUnreachableHint'),
  );
}

function messageOf(body: string): string {
  try {
    return (JSON.parse(body) as { message?: string }).message ?? body;
  } catch {
    return body.trim().slice(0, 300);
  }
}

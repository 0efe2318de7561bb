import { RemoteError } from './errors.ts';
import type { Denial } from './probe-permissions.ts';

/**
 * Keeps polls from repeating Status at a member that reports it only to root (`statusForRootOnly`). Callers take the denial
 * as proof that the member is running, so it is thrown again only after a permitted request has had a response.
 */
export class DeniedStatuses {
  readonly #createDenial: () => Denial;
  /** By endpoint, because the members differ during an upgrade. */
  readonly #denied = new Map<string, { denial: Denial; error: RemoteError }>();

  constructor(createDenial: () => Denial) {
    this.#createDenial = createDenial;
  }

  async send<T>(
    endpoint: string,
    status: () => Promise<T>,
    permitted: () => Promise<unknown>,
  ): Promise<T> {
    const denied = this.#denied.get(endpoint);
    if (denied?.denial.isActive) {
      await permitted().catch((error: unknown) => {
        // The member may be restarting with another version.
        this.#denied.delete(endpoint);
        throw error;
      });
      throw denied.error;
    }
    try {
      return await status();
    } catch (error) {
      if (error instanceof RemoteError && error.code === 'PermissionDenied') {
        const denial = this.#createDenial();
        denial.note();
        this.#denied.set(endpoint, { denial, error });
      }
      throw error;
    }
  }
}

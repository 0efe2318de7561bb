/** What the requests that check a cluster's health know about the user, so that etcd does not deny and log each of them. */

/** Remembers that one kind of request was denied, so that a poll does not repeat it. */
export interface Denial {
  note(): void;
  /** True from `note` until the user or the role has changed, or some minutes have passed. */
  readonly isActive: boolean;
}

export interface ProbePermissions {
  /** A key that the user can read, as far as that is known. Null after a denial, until another one is known. */
  readonly probeKey: Buffer | null;
  /** etcd has no user with the connection's name. */
  readonly isUnknownName: boolean;
  noteProbeDenied(): void;
  /** Takes the revision of a member's users and roles, as its metrics report it. */
  noteAuthRevision(memberId: string, revision: number): void;
  denial(options?: { dependsOnlyOnRole: boolean }): Denial;
}

export const DEFAULT_PROBE_KEY: Buffer = Buffer.of(0);

/** For a connection whose user is not tracked. */
export const UNTRACKED: ProbePermissions = {
  probeKey: DEFAULT_PROBE_KEY,
  isUnknownName: false,
  noteProbeDenied: () => {},
  noteAuthRevision: () => {},
  denial: () => ({ note: () => {}, isActive: false }),
};

/** Restricts which browser origins and host names can reach a member over HTTP. */
export interface WebAccess {
  /** The origins allowed by --cors. `*` allows all. */
  readonly origins: ReadonlySet<string>;
  /** The host names that --host-whitelist allows for clients without TLS. `*` allows all. */
  readonly hosts: ReadonlySet<string>;
}

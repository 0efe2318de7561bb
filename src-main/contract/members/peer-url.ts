/** A peer URL: http or https with a host and a port, or a Unix socket. */
export const PEER_URL: RegExp =
  /^(https?:\/\/(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):\d{1,5}|unixs?:\/\/[\w./:-]*\w)$/;

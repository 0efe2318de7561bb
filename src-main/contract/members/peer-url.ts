/** The two forms of a peer URL. */
export const TCP_PEER_URL: RegExp = /^https?:\/\/(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/;
export const UNIX_PEER_URL: RegExp = /^unixs?:\/\/[\w./:-]*\w$/;

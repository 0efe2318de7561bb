/**
 * The largest value that the UI can send. The cluster has its own limit: 1.5 MiB per request, unless
 * --max-request-bytes raises it.
 */
export const MAX_PUT_BYTES = 16 * 1024 * 1024;

/*
 * grpc-go estimates the bandwidth with a PING after every response, unless one is still unacknowledged. An immediate
 * acknowledgement therefore doubles the socket reads and writes per call on both sides. A late one only makes the client
 * measure a longer interval, from which it derives a larger window. No call waits for it.
 */

/** The payload that grpc-go uses only for this purpose. Its keepalive pings are all zeros. */
export const BANDWIDTH_PROBE: Buffer = Buffer.of(2, 4, 16, 16, 9, 14, 7, 7);
export const PROBE_DELAY_MS = 200;

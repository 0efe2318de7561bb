/** The resource limits of one connection. Well-behaved HTTP/2 clients never reach them. */

/** The SETTINGS_MAX_FRAME_SIZE that is announced and used for sending: the protocol's minimum. */
export const MAX_FRAME_BYTES = 16_384;
/** SETTINGS_HEADER_TABLE_SIZE of both directions: the protocol's default. */
export const HEADER_TABLE_BYTES = 4096;
/** SETTINGS_MAX_HEADER_LIST_SIZE: decoded names and values with 32 bytes for each field. */
export const MAX_HEADER_LIST_BYTES = 64 * 1024;
/** The encoded size of a header block across all its frames. A larger one closes the connection. */
export const MAX_HEADER_BLOCK_BYTES = 128 * 1024;
/** CONTINUATION frames of one header block; more close the connection. */
export const MAX_CONTINUATION_FRAMES = 16;

/** SETTINGS_INITIAL_WINDOW_SIZE: the bytes that a stream may send before they are consumed. */
export const STREAM_RECEIVE_WINDOW_BYTES = 512 * 1024;
/** The bytes that all streams together may send before a WINDOW_UPDATE. Large enough not to stall uploads. */
export const CONNECTION_RECEIVE_WINDOW_BYTES = 8 * 1024 * 1024;

/** The size of Node's socket reads. A full chunk means that more data is waiting. */
export const READ_CHUNK_BYTES = 64 * 1024;

/**
 * Streamed output of this size is sent before the event-loop tick ends. One change may go to thousands of watchers, and
 * clients can then read the first events while the last ones are still being encoded.
 */
export const EARLY_FLUSH_BYTES: number = 16 * 1024;

/** Above this socket backlog, DATA stays in the stream queues, whose sinks then report backpressure. */
export const MAX_SOCKET_QUEUE_BYTES = 256 * 1024;
/**
 * Above this backlog the client is no longer read. It is not reading its responses, so more requests would only pile
 * up.
 */
export const MAX_UNREAD_RESPONSE_BYTES = 1024 * 1024;

/** The unsent responses that one client may have before its further read requests wait. */
export const MAX_CONNECTION_UNSENT_BYTES = 4 * 1024 * 1024;
/** The same limit for all clients together. Above it, each client gets only its fair share. */
export const MAX_UNSENT_BYTES = 256 * 1024 * 1024;
export const FAIR_UNSENT_BYTES = 64 * 1024;

/** The deadline for the client's preface and SETTINGS. */
export const PREFACE_TIMEOUT_MS = 10_000;
/** TCP keep-alive probes detect clients that vanished without closing. */
export const TCP_KEEPALIVE_DELAY_MS = 60_000;
/** How long a client has to close after the last frame before it is disconnected. */
export const LINGER_MS = 1000;
/** Bytes that may still arrive meanwhile. A client that sends more is disconnected. */
export const MAX_LINGER_BYTES: number = 1024 * 1024;

/** The time window of the flood budgets below. */
export const FLOOD_WINDOW_MS = 10_000;
/**
 * SETTINGS, PING, PRIORITY, empty DATA, unknown frames and frames of closed streams. Payload in
 * either direction earns credit, since grpc-go's bandwidth estimator pings as often as data flows.
 */
export const MAX_CONTROL_FRAMES_PER_WINDOW = 2000;
/** Streams that the client resets (CVE-2023-44487). Finished calls earn credit. */
export const MAX_RESETS_PER_WINDOW = 2000;
/** Resets per event-loop tick: about 0.1 ms of work. */
export const MAX_RESETS_PER_TICK = 16;
/**
 * Streams that are rejected for their size or form before the request is complete (CVE-2025-8671). They cost more than
 * resets. Finished calls earn credit.
 */
export const MAX_REFUSALS_PER_WINDOW = 500;
/** After this many rejected streams, reading from the client is paused. */
export const REFUSALS_BEFORE_PAUSE = 4;
/** The length of that pause. */
export const READ_PAUSE_MS = 5;
/** Above this many bytes of incomplete requests, reading from a client is paused after each chunk. */
export const FREE_HALF_REQUEST_BYTES: number = 16 * 1024 * 1024;
/** Each connection closed for a protocol violation delays new connections by this much, up to a limit. */
export const ACCEPT_DELAY_MS_PER_OFFENCE = 2;
export const MAX_ACCEPT_DELAY_MS = 500;
/** The time constant of the delay's exponential decay. */
export const OFFENCE_DECAY_MS = 1000;

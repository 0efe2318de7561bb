/** gRPC interceptors for long-lived streams, such as watches and snapshot downloads. */
import { status as GrpcStatus, InterceptingCall, type Interceptor } from '@grpc/grpc-js';
import { isStaleToken, mayBeStaleToken, type TokenKeeper } from './auth-token.ts';
import { asStatus, TOKEN_KEY } from './call-parts.ts';

/**
 * Repeats a cancellation in the next event-loop tick. grpc-js starts a call in a promise callback, even if the call was
 * cancelled just before, and the stream then stays open on the server.
 */
export const cancelAgain: Interceptor = (options, nextCall) =>
  new InterceptingCall(nextCall(options), {
    cancel(next) {
      next();
      setImmediate(next);
    },
  });

/** Ends a stream with an error after which its owner opens it again. */
export function interruptStream(call: InterceptingCall): void {
  call.cancelWithStatus(GrpcStatus.UNAVAILABLE, 'the connection was replaced');
}

/** Tracks open streams, so that they can be interrupted and reopen on another connection. */
export class OpenStreams {
  readonly #interrupts = new Set<() => void>();

  /** A listener on the stream would not work, because callers remove all listeners when they drop a stream. */
  readonly track: Interceptor = (options, nextCall) => {
    const call = cancelAgain(options, nextCall);
    const interrupt = () => interruptStream(call);
    this.#interrupts.add(interrupt);
    return new InterceptingCall(call, {
      start: (metadata, _listener, next) =>
        next(metadata, {
          onReceiveStatus: (status, pass) => {
            this.#interrupts.delete(interrupt);
            pass(status);
          },
        }),
      // A stream that is cancelled before it starts gets no status.
      cancel: (next) => {
        this.#interrupts.delete(interrupt);
        next();
      },
    });
  };

  interruptAll(): void {
    for (const interrupt of [...this.#interrupts]) interrupt();
  }
}

/** Delays the start of a stream until `token` resolves, and discards the token if the server rejects it. */
export function startWithToken(
  token: () => Promise<string | null>,
  tokens: TokenKeeper | null,
): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start(metadata, listener, next) {
        token().then(
          (text) => {
            if (text !== null) metadata.set(TOKEN_KEY, text);
            next(metadata, {
              onReceiveMessage(message: { cancelReason?: string }, pass) {
                // A watch is rejected inside its stream, which stays open.
                if (mayBeStaleToken(message.cancelReason ?? '')) tokens?.drop(text);
                pass(message);
              },
              onReceiveStatus(status, pass) {
                // A member that dropped the stream may have restarted and lost its tokens.
                const broke = status.code === GrpcStatus.UNAVAILABLE;
                if (broke || isStaleToken(status)) tokens?.drop(text);
                pass(status);
              },
            });
          },
          (error: unknown) => listener.onReceiveStatus(asStatus(error)),
        );
      },
    });
}

import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import type { ContractCallError, ContractClient, StreamHandle } from './client.ts';

/** The delay before a stream that ended is reopened. */
export const REOPEN_MS = 2_000;

export interface FollowHandlers<N extends StreamName> {
  /** Receives a batch, oldest item first. */
  onItems(items: readonly StreamItem<N>[]): void;
  /** Called when the stream ends, with or without an error, before it is reopened. */
  onEnd?(error: ContractCallError | null): void;
  /** Returns true if the stream must not be reopened. By default it always is. */
  isFinal?(error: ContractCallError | null): boolean;
}

/** Opens a stream and reopens it whenever it ends, until the handle is closed. */
export function follow<N extends StreamName>(
  client: ContractClient,
  name: N,
  input: StreamInput<N>,
  handlers: FollowHandlers<N>,
): StreamHandle {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let stream: StreamHandle | null = null;
  const open = () => {
    stream = client.open(name, input, {
      onItems: (items) => handlers.onItems(items),
      onEnd: (error) => {
        handlers.onEnd?.(error);
        if (handlers.isFinal?.(error) !== true) timer = setTimeout(open, REOPEN_MS);
      },
    });
  };
  open();
  return {
    close: () => {
      clearTimeout(timer);
      stream?.close();
    },
  };
}

/** Follows a stream of complete states, and passes on only the newest state of each batch. */
export function followNewest<N extends StreamName>(
  client: ContractClient,
  name: N,
  input: StreamInput<N>,
  handlers: Omit<FollowHandlers<N>, 'onItems'> & { onState(state: StreamItem<N>): void },
): StreamHandle {
  return follow(client, name, input, {
    onItems: (items) => {
      const newest = items[items.length - 1];
      if (newest !== undefined) handlers.onState(newest);
    },
    onEnd: (error) => handlers.onEnd?.(error),
    isFinal: (error) => handlers.isFinal?.(error) ?? false,
  });
}

import type { Transport } from '#contract/wire.ts';

declare global {
  interface Window {
    /** Exposed by Electron's preload; absent in a browser. */
    raftdeck?: Transport;
  }
}

/** Returns Electron's IPC transport, or null in a browser. */
export function ipcTransport(host: Pick<Window, 'raftdeck'>): Transport | null {
  return host.raftdeck ?? null;
}

import { mount } from 'svelte';
import { ContractClient } from '#api/client.ts';
import { ConfirmingTransport } from '#api/confirming-transport.ts';
import { ipcTransport } from '#api/ipc-transport.ts';
import { WebSocketTransport } from '#api/websocket-transport.ts';
import App from './App.svelte';
import { AppState } from './app-state.svelte.ts';

/** Connects the shell to the main process and shows it. `first` is null in Electron, which has its IPC. */
export function mountApp(first: WebSocket | null): void {
  const socket = first && new WebSocketTransport(first.url, { first });
  const inner = socket ?? ipcTransport(window);
  const target = document.getElementById('app');
  if (inner === null || target === null)
    throw new Error('The renderer has no transport, or index.html has no #app.');
  const transport = new ConfirmingTransport(inner);
  const client = new ContractClient(transport);
  const app = new AppState(client, window, socket && (() => socket.retryNow()));
  transport.setPrompt((what) => app.guard.confirm(what));

  const syncVisibility = () => {
    client.setHidden(document.hidden);
    // The clock does not tick while the window is hidden.
    app.clockMs = Date.now();
  };
  document.addEventListener('visibilitychange', syncVisibility);
  syncVisibility();

  // The main process connects to the cluster while the shell is being built.
  app.followOverview();
  mount(App, { target, props: { app } });
}

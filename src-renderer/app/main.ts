import '../styles/index.ts';
import { mount } from 'svelte';
import { ContractClient } from '#api/client.ts';
import { ConfirmingTransport } from '#api/confirming-transport.ts';
import { ipcTransport } from '#api/ipc-transport.ts';
import { socketUrl, WebSocketTransport } from '#api/websocket-transport.ts';
import App from './App.svelte';
import { AppState } from './app-state.svelte.ts';

const ipc = ipcTransport(window);
const socket = ipc === null ? new WebSocketTransport(socketUrl(location.href)) : null;
const transport = new ConfirmingTransport(ipc ?? (socket as WebSocketTransport));
const client = new ContractClient(transport);
const app = new AppState(client, window, socket === null ? null : () => socket.retryNow());
transport.setPrompt((what) => app.guard.confirm(what));

const syncVisibility = () => {
  client.setHidden(document.hidden);
  // The clock does not tick while the window is hidden.
  app.clockMs = Date.now();
};
document.addEventListener('visibilitychange', syncVisibility);
syncVisibility();

const target = document.getElementById('app');
if (target === null) throw new Error('index.html has no #app');
mount(App, { target, props: { app } });

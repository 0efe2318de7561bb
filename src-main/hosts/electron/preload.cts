/**
 * The preload script. It runs in the renderer's sandbox, so it is CommonJS and imports only
 * Electron. It exposes the Transport of contract/wire.ts as window.raftdeck, and no Electron API.
 */
type Transport = import('#contract/wire.ts', { with: { 'resolution-mode': 'import' }}).Transport;

const { contextBridge, ipcRenderer, webUtils } = require('electron') as typeof import('electron');

// The same as CHANNELS in ../security/window-policy.ts.
const HELLO = 'raftdeck:hello';
const FRAME = 'raftdeck:frame';
const CLOSED = 'raftdeck:closed';

const transport: Transport = {
  send(frame) {
    ipcRenderer.send(FRAME, frame);
  },
  onFrame(listener) {
    // The event is not passed on, because it would expose ipcRenderer to the renderer.
    ipcRenderer.on(FRAME, (_event, frame) => listener(frame));
  },
  onState(listener) {
    ipcRenderer.on(CLOSED, () => listener('closed'));
    // IPC messages are ordered, so the main process receives the hello below before any frame.
    listener('open');
  },
  pathOf(file) {
    return webUtils.getPathForFile(file);
  },
};

ipcRenderer.send(HELLO);
contextBridge.exposeInMainWorld('raftdeck', transport);

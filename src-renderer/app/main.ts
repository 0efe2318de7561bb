/**
 * The entry point. It stays small, so that the shell's code, the expected view's code and the connection all load at the
 * same time.
 */
import './require-browser.ts';
import '../styles/index.ts';
import { socketUrl } from '#api/socket-url.ts';
import { expectedView } from './expected-view.ts';
import { VIEWS } from './view-registry.ts';

const socket = window.raftdeck === undefined ? new WebSocket(socketUrl(location.href)) : null;
void import('./mount-app.ts').then(({ mountApp }) => mountApp(socket));

const expected = expectedView(location.hash, localStorage);
// A load error is shown when the view is opened.
VIEWS.find(({ name }) => name === expected?.view)
  ?.load()
  .catch(() => {});

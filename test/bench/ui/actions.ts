/** The actions of the UI whose round trips the remote benchmark measures. */
import { type KeySet, MARK } from '../remote/data.ts';

/** An element that shows useful content, and a text that it must contain. */
export interface Content {
  selector: string;
  text?: string;
}

export interface Action {
  id: string;
  title: string;
  /** The view that shows the content. */
  view: string;
  /** The element to click in that view. Without one, the action is to open the view. */
  control?: string;
  content: Content;
}

export const APP_KEYS: KeySet = { prefix: '/app/', count: 5_000, valueBytes: 100 };
/** These keys are listed first. Their values are longer than a preview and end with the mark, which only an open key shows. */
export const APP_LEASES: KeySet = {
  prefix: '/active/',
  count: 200,
  valueBytes: 1_000,
  markEvery: 1,
};

const KEY_ROW = '[data-testid=key-row]';

function opening(view: string, title: string, content: Content): Action {
  return { id: `view-${view}`, title, view, content };
}

/** Starts the app on the saved connection, instead of clicking. */
export const START: Action = {
  id: 'view-start',
  title: 'start the app, connect with TLS, log in and list keys',
  view: 'keys',
  content: { selector: KEY_ROW },
};

export const ACTIONS: readonly Action[] = [
  START,
  opening('overview', 'Overview, until the leader is shown', {
    selector: '[data-testid=nodes] [data-role=leader]',
  }),
  opening('keys', 'Keys', { selector: KEY_ROW }),
  {
    id: 'view-open-key',
    title: 'open a key that has a lease',
    view: 'keys',
    control: `${KEY_ROW} >> nth=5`,
    content: { selector: '[data-testid=value-pane] .code', text: MARK },
  },
  {
    id: 'view-watch',
    title: 'start a watch, until it is live',
    view: 'watch',
    control: '[data-testid=watch-all]',
    content: { selector: '[data-testid=watch-status]', text: 'Live' },
  },
  opening('leases', 'Leases, until a row names its key', {
    selector: '[data-testid=lease-row]',
    text: 'service-',
  }),
  opening('storage', 'Storage', { selector: '[data-testid=storage-space]' }),
  opening('history', 'History', { selector: '[data-testid=history-entry]' }),
  opening('raft', 'Raft, until the leader is shown', {
    selector: '[data-testid=raft-members] [data-role=leader]',
  }),
  opening('users', 'Users and roles', { selector: '[data-testid=user-row]' }),
];

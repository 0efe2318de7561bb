/** Must match the installers. Windows uses it for notifications and to group windows. */
export const APP_ID = 'dev.raftdeck.app';

/**
 * Reduces the app's responses to the content that a release has stored, which is what answers.json holds. If the
 * contract renames one of these fields, map it to the recorded name here.
 */
import type { Reply } from './program.ts';

/** The settings that write-data.ts changes. The others have their defaults, which may change. */
export const storedSettings: Reduce = fields(`
  theme language density startClusters quitClusters closeToTray notifyTrouble confirmStop
  hideValues`);

export const storedCluster: Reduce = fields(`
  id name kind engine product throwAway endpoints nodeCount certificates clientHost setup
  storageId dataId etcdClusterId isDistinct readOnly guarded color group`);

export const storedConnection: Reduce = fields(`
  name endpoints tls user hasPassword via keepAliveSeconds timeoutSeconds metricsEndpoints`);

export const storedMember: Reduce = fields('id name isLearner peerUrls clientUrls node');

export const storedKey: Reduce = fields('key value createRevision modRevision version lease');

export const storedChange: Reduce = fields(`
  type key value prevValue createRevision modRevision version lease`);

export const storedUsers: Reduce = fields('enabled users roles');

export const storedBackups: Reduce = fields('last failure folder');

/** The title and the text show that the saved schema has decoded the value. */
export const storedDecoding: Reduce = fields('title text');

export const storedRequest: Reduce = fields(`
  seq atMs node address user userAgent method span lease result effects revision
  requestBytes responseBytes durationMs messages`);

const operationFields = fields('id kind action edit file undoes startedAtMs total state');
const progressFields = fields('changed conflicts uncertain transactions revision ended canUndo');

export function storedOperation(operation: Reply): Reply {
  return {
    ...operationFields(operation),
    canGoOn: operation.canResume,
    progress: progressFields(operation.progress),
  };
}

type Reduce = (reply: Reply) => Reply;

/** Returns a function that keeps the fields whose names are listed, separated by white space. */
function fields(list: string): Reduce {
  const names = new Set(list.trim().split(/\s+/));
  return (reply) => Object.fromEntries(Object.entries(reply).filter(([name]) => names.has(name)));
}

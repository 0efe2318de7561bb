/**
 * Finds the code and the condition in a step's text, for display only. The text has no markup, because the command line
 * prints it and scripts read it.
 */

/** The commands that steps name, up to their first flag. Only a list can determine where one ends and the sentence continues. */
const COMMANDS = [
  /raftdeck (?:backup|doctor|open|(?:clusters|keys) \w+)/,
  /raftdeck members (?:remove [\da-f]{8,}|\w+)/,
  /raftdeck storage (?:disarm )?\w+/,
  /etcdctl (?:compact|downgrade(?: cancel)?|endpoint status|member list)/,
  /etcdutl (?:check v2store|defrag|snapshot restore)/,
  /(?:etcd|journalctl|(?:k3s|rke2) server)(?= -)/,
  /systemctl (?:edit --full etcd|(?:re)?start(?= -)|(?:start|stop|restart) [\w-]+)/,
  /kubeadm (?:upgrade(?: plan)?|certs (?:check-expiration|renew all))/,
  /kubectl (?:edit cm -n kube-system kubeadm-config|get|logs|set env)/,
  /openssl (?:x509|dgst .*? salvaged\.db)/,
  /crictl ps|df\b|helm upgrade|rke2-killall\.sh/,
];
/** A value does not include the punctuation after it. */
const VALUE = /[!-~]*[\w/\]]/.source;
const FLAG_WITH_WORD = `(?:--(?:deployment|node|user)|-[ouw]) ${VALUE}`;
const FLAG = `${FLAG_WITH_WORD}|--?[a-z][\\w-]*(?:=${VALUE})?`;
const PLACEHOLDER = /[A-Z]{3,}\b/.source;
/** Flags as they are written in a configuration file or in the environment. */
const SETTINGS = [
  new RegExp(`[A-Za-z][\\w.-]*=${VALUE}`),
  /ETCD_\w*|(?:HTTPS?|NO)_PROXY/,
  /force-new-cluster(?:: true)?|quota-backend-bytes|enable-v2|cluster-(?:init|reset)/,
  /etcd-(?:arg\+?|s3)|(?:client|peer)-[a-z-]+-(?:file|security)/,
];

const anyOf = (patterns: RegExp[]): string => patterns.map(({ source }) => source).join('|');
const COMMAND = `(?:${anyOf(COMMANDS)})(?: (?:${FLAG}|${PLACEHOLDER}))*`;
const CODE = new RegExp(`(?<![\\w/.?&=-])(${COMMAND}|${FLAG}|${anyOf(SETTINGS)})`);

/** The condition ends at a colon in the first sentence. */
const CONDITION = /^(?:Only if (?:(?!\. ).)*?: |仅当[^。]*?：)/;

export interface TextPart {
  text: string;
  isCode: boolean;
}

/** Splits a text into prose and code: commands, flags and settings. The parts join to the same text. */
export function textParts(text: string): TextPart[] {
  return text
    .split(CODE)
    .map((part, index) => ({ text: part, isCode: index % 2 === 1 }))
    .filter((part) => part.text !== '');
}

/** Splits "Only if …: do this." after its condition. The condition is '' if the text does not begin with one. */
export function splitCondition(text: string): { condition: string; instruction: string } {
  const [condition = ''] = CONDITION.exec(text) ?? [];
  return { condition, instruction: text.slice(condition.length) };
}

/** Returns the first sentence of an instruction, which names its action. */
export function firstSentence(instruction: string): string {
  return /^.*?(?:\.(?= )|。)/.exec(instruction)?.[0] ?? instruction;
}

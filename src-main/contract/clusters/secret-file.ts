/** A file in a Kubernetes Secret. Users write secret:NAME/KEY in place of a path, PEM text or password. */
export interface SecretFile {
  /** The name of the Secret. */
  name: string;
  key: string;
}

const WRITTEN = /^secret:([a-z0-9.-]{1,253})\/([\w.-]{1,253})$/;

/** Returns null unless the text has the form secret:NAME/KEY. */
export function readSecretFile(text: string): SecretFile | null {
  const [, name, key] = WRITTEN.exec(text.trim()) ?? [];
  return name === undefined || key === undefined ? null : { name, key };
}

export function writeSecretFile({ name, key }: SecretFile): string {
  return `secret:${name}/${key}`;
}

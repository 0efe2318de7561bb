export const RECOMMENDED_NODE: number;

/**
 * Returns an environment whose PATH starts with conda-forge's build of a Node version, which brings its own npm, OpenSSL
 * and nghttp. Throws if that build is missing.
 */
export function environmentOfNode(major: number): Promise<NodeJS.ProcessEnv>;

import manifest from '../../package.json' with { type: 'json' };

/** The node's own version, used in logs and in the peer handshake. */
export const NODE_VERSION: string = manifest.version;

/** The API version that members exchange to agree on the cluster version. As in etcd, it omits the patch release. */
export const ETCD_API_VERSION = '3.7.0';

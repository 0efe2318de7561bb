/** Parts of steps that several scripts use. */

/** Creates the local cluster "dev", and records the changes to its keys. */
export const DEV = `
  raftdeck clusters create dev --nodes 1 --base-port $PORT0
  observe $URL0`;

export const SECURE_URL = 'https://127.0.0.1:$PORT2';
export const CERTIFICATES = '--cacert ca.pem --cert client.pem --key client.pem';
export const SERVER_TLS =
  '--cert-file server.pem --key-file server.pem --trusted-ca-file ca.pem --client-cert-auth';

/** Returns the command for a node that forms its own cluster. */
export function node(clientUrls = '$URL0', peerUrl = '$URL1', dataDir = '.node'): string {
  return [
    `raftdeck node --name one --data-dir ${dataDir} --initial-cluster one=${peerUrl}`,
    `--listen-client-urls ${clientUrls} --advertise-client-urls ${clientUrls}`,
    `--listen-peer-urls ${peerUrl} --initial-advertise-peer-urls ${peerUrl}`,
  ].join(' ');
}

export function post(route: string, body: object = {}): string {
  return `http POST $URL0/v3/${route} '${JSON.stringify(body)}'`;
}

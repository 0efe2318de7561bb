/** `raftdeck connections`. Only the connection to the script's own node is ever opened. */
import { each, type Script } from '../script.ts';
import { node } from './common.ts';

const COMMON = '--json --write-out json --data-dir .data';
const SETTINGS = {
  ssh: '--endpoints $URL8 --ssh ssh://jo@127.0.0.1:$PORT9 --timeout 7 --keepalive 20 --read-only',
  proxy: '--endpoints $URL8 --proxy $URL9 --metrics-endpoints $URL7 --require-confirmation',
  tls: '--endpoints https://127.0.0.1:$PORT8 --server-name localhost --user ann --password-file password',
  pods: '--endpoints $URL8 --kube-context shop --kubeconfig kubeconfig --namespace etcd --selector app=etcd',
};
/** The resolver rejects a name with an empty label without sending a query. */
const DISCOVERY = '--discovery-srv etcd..invalid --no-test';

export const CONNECTIONS: Record<string, Script> = {
  connections: {
    files: { password: 'secret\n', kubeconfig: '{}' },
    steps: `
      ${node()} &
      raftdeck connections add one --endpoints $URL0 ${COMMON}
      raftdeck connections test --cluster one ${COMMON}
      ${each(
        Object.entries(SETTINGS),
        ([name, flags]) => `
          raftdeck connections add ${name} ${flags} --no-test ${COMMON}
          raftdeck connections edit --cluster ${name} ${flags} --confirm ${name} --no-test ${COMMON}`,
      )}
      raftdeck connections add dns ${DISCOVERY}
      raftdeck connections edit one ${DISCOVERY}
      raftdeck connections export --output exported.json ${COMMON}
      raftdeck connections import exported.json --json --write-out json --data-dir .other
      raftdeck connections edit ssh --name direct --no-read-only --unset route --no-test --json
      raftdeck connections edit proxy --no-require-confirmation --confirm proxy --no-test --json
      raftdeck connections edit tls --no-insecure-skip-tls-verify --no-test --json
      raftdeck connections remove direct
      raftdeck connections remove --cluster direct --yes --confirm direct ${COMMON}
      raftdeck connections list ${COMMON}`,
  },
};

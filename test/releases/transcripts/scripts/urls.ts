/** Every route of the JSON gateway, and the v2 API. */
import { each, type Script } from '../script.ts';
import { node, post } from './common.ts';

const FLAGS = [
  '--enable-grpc-gateway --enable-v2 --cors http://localhost --host-whitelist 127.0.0.1 --max-concurrent-streams 100',
  '--listen-client-http-urls $URL2 --listen-metrics-urls $URL3 --feature-gates InitialCorruptCheck=true',
  '--auth-token simple --auth-token-ttl 600 --bcrypt-cost 4 --strict-reconfig-check=false',
].join(' ');
const [key, value, name] = [btoa('/a'), btoa('1'), btoa('job')];
const leader = { name, key: btoa('job/5a'), rev: '$REV', lease: 90 };

export const URLS: Record<string, Script> = {
  urls: {
    isInGate: true,
    steps: `
      ${node()} ${FLAGS} &
      observe $URL0
      Origin=http://localhost http GET $URL2/health
      http GET $URL3/livez
      ${post('kv/put', { key, value })}
      ${post('kv/put')}
      ${post('kv/range', { key })}
      ${post('kv/txn', { compare: [{ key, target: 'VALUE', value }], success: [{ request_put: { key, prev_kv: true } }] })}
      ${post('watch', { create_request: { key } })}
      ${post('maintenance/hashkv')}
      ${post('kv/deleterange', { key, prev_kv: true })}
      ${post('kv/compaction', { revision: 3, physical: true })}
      ${post('kv/range', { key, revision: 2 })}
      ${post('lease/grant', { ID: 90, TTL: 9_000 })}
      ${post('lock/lock', { name, lease: 90 })}
      ${each(['lease/keepalive', 'lease/timetolive', 'kv/lease/timetolive'], (route) => post(route, { ID: 90 }))}
      ${post('lease/leases')}
      ${post('kv/lease/leases')}
      ${post('lock/unlock', { key: leader.key })}
      ${post('election/campaign', { name, lease: 90, value })}
      let REV 0.leader.rev
      ${post('election/proclaim', { leader, value: btoa('2') })}
      ${post('election/leader', { name })}
      ${post('election/observe', { name })}
      ${post('election/resign', { leader })}
      ${post('lease/revoke', { ID: 90 })}
      ${post('kv/lease/revoke', { ID: 90 })}
      ${each(['alarm', 'defragment', 'hash'], (route) => post(`maintenance/${route}`))}
      ${post('maintenance/snapshot')}
      ${post('maintenance/downgrade', { action: 'CANCEL' })}
      ${post('maintenance/status')}
      let ID 0.leader
      ${post('maintenance/transfer-leadership', { targetID: '$ID' })}
      ${post('cluster/member/list')}
      ${post('cluster/member/update', { ID: '$ID', peerURLs: ['$URL1'] })}
      ${post('cluster/member/add', { peerURLs: ['$URL9'], isLearner: true })}
      let ID 0.member.ID
      ${post('cluster/member/promote', { ID: '$ID' })}
      ${post('cluster/member/remove', { ID: '$ID' })}
      observe
      http PUT $URL0/v2/keys/dir/a value=1&ttl=9000
      http PUT $URL0/v2/keys/dir/a?prevValue=0 value=2
      http POST $URL0/v2/keys/dir value=3
      http GET $URL0/v2/keys/?recursive=true&sorted=true
      http DELETE $URL0/v2/keys/dir?recursive=true
      ${each(['keys/dir', 'members', 'machines', 'stats/self', 'stats/leader', 'stats/store'], (path) => `http GET $URL0/v2/${path}`)}
      ${post('auth/role/add', { name: 'reader' })}
      ${post('auth/role/grant', { name: 'reader', perm: { permType: 'READ', key } })}
      ${post('auth/role/get', { role: 'reader' })}
      ${post('auth/role/list')}
      ${post('auth/user/add', { name: 'root', password: 'old' })}
      ${post('auth/user/changepw', { name: 'root', password: 'secret' })}
      ${post('auth/user/grant', { user: 'root', role: 'root' })}
      ${post('auth/user/get', { name: 'root' })}
      ${post('auth/user/list')}
      ${post('auth/enable')}
      ${post('kv/range', { key })}
      ${post('auth/authenticate', { name: 'root', password: 'secret' })}
      let TOKEN 0.token
      Authorization=$TOKEN ${post('auth/status')}
      Authorization=$TOKEN ${post('auth/disable')}
      ${post('auth/user/revoke', { name: 'root', role: 'root' })}
      ${post('auth/user/delete', { name: 'root' })}
      ${post('auth/role/revoke', { role: 'reader', key })}
      ${post('auth/role/delete', { role: 'reader' })}`,
  },
};

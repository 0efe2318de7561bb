import { expect, test } from 'vitest';
import { Message, MessageType } from '#proto/raftdeck/raft.ts';
import { MessageInvariants } from './message-invariants.ts';

const { VOTE, VOTE_RESPONSE, APPEND, APPEND_RESPONSE } = MessageType;

function listen() {
  const invariants = new MessageInvariants();
  const broken: string[] = [];
  const report = (property: string) => broken.push(property);
  const terms = [0, 1, 1, 2, 4];
  return {
    broken,
    say: (type: MessageType, fields: Partial<Message>) => {
      const message = Message.fromPartial({ type, from: 1n, to: 2n, ...fields });
      const log = { lastIndex: 20, currentTerm: 3, term: (index: number) => terms[index] };
      invariants.sent([message], log, report);
    },
    log: (term: number, lastIndex: number) => invariants.logged(1n, term, lastIndex, report),
    restart: (term: number, lastIndex: number, vote = 0n) =>
      invariants.opened(1n, { term, vote, lastIndex }, report),
  };
}

test('reports a member that votes twice in a term, counting a vote for itself', () => {
  const { say, broken } = listen();
  say(VOTE_RESPONSE, { term: 3, to: 2n });
  say(VOTE_RESPONSE, { term: 3, to: 2n });
  say(VOTE_RESPONSE, { term: 3, to: 3n, reject: true });
  say(VOTE, { term: 4 });
  say(VOTE_RESPONSE, { term: 5, to: 3n });
  expect(broken).toEqual([]);
  say(VOTE_RESPONSE, { term: 4, to: 3n });
  say(VOTE_RESPONSE, { term: 3, to: 3n });
  expect(broken).toEqual(['one vote', 'one vote']);
});

test('reports a member that restarts in an earlier term than it acted in', () => {
  const { say, restart, broken } = listen();
  say(VOTE_RESPONSE, { term: 3, reject: true });
  restart(2, 0);
  say(VOTE_RESPONSE, { term: 3 });
  restart(3, 0, 2n);
  restart(4, 0);
  expect(broken).toEqual([]);
  restart(2, 0);
  expect(broken).toEqual(['durable: term']);
});

test('reports a member that loses or changes its vote across a restart', () => {
  const { say, restart, broken } = listen();
  say(VOTE, { term: 3 });
  restart(3, 0, 1n);
  restart(4, 0, 2n);
  expect(broken).toEqual([]);
  restart(3, 0);
  restart(3, 0, 2n);
  expect(broken).toEqual(['durable: vote', 'durable: vote']);
});

test('reports acknowledged entries that are lost in a restart, unless a later leader truncated them', () => {
  const { say, restart, broken } = listen();
  say(APPEND_RESPONSE, { term: 3, index: 9 });
  say(APPEND_RESPONSE, { term: 3, index: 7 });
  say(APPEND_RESPONSE, { term: 3, index: 12, reject: true });
  restart(3, 9);
  restart(4, 5);
  expect(broken).toEqual([]);
  restart(3, 8);
  expect(broken).toEqual(['durable: acknowledged entries']);
  say(APPEND_RESPONSE, { term: 4, index: 6 });
  restart(4, 6);
  restart(4, 5);
  expect(broken).toHaveLength(2);
});

test('reports a leader that truncates entries acknowledged in its own term', () => {
  const { say, log, broken } = listen();
  say(APPEND_RESPONSE, { term: 3, index: 9 });
  log(3, 9);
  log(4, 2);
  expect(broken).toEqual([]);
  log(3, 8);
  say(APPEND_RESPONSE, { term: 2, index: 21 });
  say(APPEND_RESPONSE, { term: 3, index: 21 });
  expect(broken).toEqual(['durable: acknowledged entries', 'durable: acknowledged entries']);
});

test('reports a leader that commits an entry of an earlier term by counting replicas', () => {
  const { say, broken } = listen();
  say(APPEND, { term: 4, commit: 1 });
  say(APPEND, { term: 4, commit: 1 });
  say(APPEND, { term: 4, commit: 4 });
  say(APPEND, { term: 5, commit: 3 });
  expect(broken).toEqual([]);
  say(APPEND, { term: 2, commit: 1 });
  say(APPEND, { term: 2, commit: 2 });
  expect(broken).toEqual(['commitment']);
});

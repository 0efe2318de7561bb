import { EventEmitter } from 'node:events';
import { strict } from './strict.ts';

/** Returns a strict object that emits these events and rejects listeners for any others. */
export function emitting<T extends object>(
  name: string,
  events: readonly string[],
  members: T,
): T & EventEmitter {
  const emitter = new EventEmitter();
  emitter.on('newListener', (event: string) => {
    if (events.includes(event)) return;
    throw new TypeError(`test/electron never emits ${name}’s ${event}: add it as Electron does`);
  });
  const descriptors = Object.getOwnPropertyDescriptors(members);
  return strict(name, Object.defineProperties(emitter, descriptors) as T & EventEmitter);
}

/** Emits a cancellable event. Returns true if no listener called `event.preventDefault()`. */
export function ask(emitter: EventEmitter, name: string, details = {}, ...args: unknown[]) {
  const event = {
    ...details,
    defaultPrevented: false,
    preventDefault() {
      event.defaultPrevented = true;
    },
  };
  emitter.emit(name, event, ...args);
  return !event.defaultPrevented;
}

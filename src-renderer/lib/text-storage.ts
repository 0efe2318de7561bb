/** The part of the Web Storage API that the workspace also provides. */
export type TextStorage = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

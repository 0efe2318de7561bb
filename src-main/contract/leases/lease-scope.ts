/**
 * Marks a list that has only the leases of the user's readable keys, and those that the user has granted or opened.
 * With `someReadable`, not all of those keys were checked.
 */
export type LeaseScope = 'readable' | 'someReadable';

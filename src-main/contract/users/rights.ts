/** Permission types. They are separate from the calls because the renderer needs them at run time. */
export const RIGHTS = ['read', 'write', 'both'] as const;
export type Right = (typeof RIGHTS)[number];

/** The name of the superuser and of its role. */
export const ROOT = 'root';

/** Inside a list of operations, the folder for the copies of imported files. Every start sweeps it. */
export const STAGING_FOLDER = 'staged';

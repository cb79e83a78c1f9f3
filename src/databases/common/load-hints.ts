// Advice for a dump that does not load, whichever database it is from.

export const TRUNCATED_DUMP_HINT =
  'Restore an older dump. To prevent truncated dumps, make the backup job fail when its dump program fails.';

export const UNKNOWN_ERROR_HINT =
  'The server could not load the dump. Check that the service runs the same database server and version that the dump came from. The report lists any further errors from the server.';

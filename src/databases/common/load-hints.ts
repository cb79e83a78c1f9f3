// Advice for a dump that does not load, whichever database it is from.

export const TRUNCATED_DUMP_HINT =
  'Restore an older dump. To prevent truncated dumps, make the backup job fail when its dump program fails.';

export const UNKNOWN_ERROR_HINT =
  'Fix the cause of this error, and load the dump again. Any further errors from the server are listed under "output" in the error details (for a drill, in its report).';

// The options of a server that only replays WAL, and then hands its files over to the real one.

/**
 * Returns shell words for `postgres` with which it archives nothing, but marks what it writes as waiting for the archive. The service
 * then archives the new timeline's history file and first segments with its own command. With `archive_mode=off` nothing is marked, and
 * no stored base backup could reach a later commit. `archive_library` exists since version 15.
 * @param data shell word for the data directory
 */
export const keepForArchive = (data: string): string =>
  `-c archive_mode=on -c archive_command= $(grep -Eqx '1[5-9]|[2-9][0-9]' ${data}/PG_VERSION && echo -c archive_library=)`;

// A server that archives its log writes to production's backup repository as soon as it starts, wherever it runs.

/** What a container starts: its entrypoint with the command as arguments. */
export interface Start {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
}

export interface Archiving {
  /** For messages: `archives its WAL`, `archive_mode=off`. */
  readonly words: { readonly archives: string; readonly off: string };
  /** Whether a command, a script or a configuration file switches it on. */
  readonly isSetIn: (text: string) => boolean;
  /** The paths of its configuration files among the files of its data directory. */
  readonly settingsFile: RegExp;
  /** For `sh` in a container like the server's. Prints the lines about archiving of its own files, and of the paths in its arguments. */
  readonly printSettings: string;
  /** Returns the start with archiving switched off; undefined if only a script starts the server. */
  readonly turnOff: (start: Start) => Start | undefined;
  /** For the same shell. Switches it off in the data directory, for every later start. Prints nothing if there is no data yet. */
  readonly turnOffInData: string;
  /** A query that returns `off` unless the running server archives. */
  readonly query: string;
}

// Text for a POSIX shell.

/** Returns the text as one word of a shell command. */
export const quoteForShell = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** Returns a command as a person types it: only words that a shell would read differently are quoted. */
export const commandLine = (argv: readonly string[]): string =>
  argv.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : quoteForShell(word))).join(' ');

/** Returns a relative path as a word that no program takes for an option. */
export const pathInShell = (path: string): string => commandLine([path.replace(/^-/, './-')]);

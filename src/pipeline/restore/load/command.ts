// The command that restores a backup, as a container can run it.
import type { While } from 'unbash';
import { contains, enclosing, nameOf, ShellScript } from '../../../support/shell/script.ts';
import { commandName } from '../../../support/program/command-reason.ts';
import { RUN_LINE, type TypedCommand, typedCommand } from '../../../support/program/typed-command.ts';

/** Its variables have the path of the backup. */
export interface Command extends TypedCommand {
  /** What runs, for messages: `mongorestore`. */
  readonly program: string;
}

/**
 * Each part of a pipe has to succeed: in `zcat | slapadd`, the second one may be content with half of the data. bash and BusyBox can tell, and dash
 * can't before version 0.5.13.
 */
const RUN = `
if [ -f "$BACKUP" ]; then exec <"$BACKUP"; fi
if (set -o pipefail) 2>/dev/null; then set -o pipefail; ${RUN_LINE}
elif command -v bash >/dev/null 2>&1; then exec bash -o pipefail -c '${RUN_LINE}'
else ${RUN_LINE}; fi`;

/** @param written a line for a shell, or a program with its arguments @param path of the backup in the container, if it is there */
export function commandFor(written: string | readonly string[], path: string | undefined): Command {
  const env: Command['env'] = path === undefined ? {} : { BACKUP: path };
  if (typeof written === 'string') {
    const line = typedCommand(written, RUN);
    return { argv: line.argv, env: { ...line.env, ...env }, program: programIn(written) };
  }
  // Without a shell, nobody else fills it in.
  const argv = written.map((word) => word.replaceAll(/\$(?:BACKUP\b|\{BACKUP\})/g, () => path ?? ''));
  return { argv, env, program: commandName(argv) };
}

const DECOMPRESSES =
  /^(?:z|bz|xz|zstd|lz4)?cat$|^(?:gunzip|gzip|bzip2|bunzip2|xz|unxz|zstd|unzstd|lz4|tar|sudo|exec|env)$/;

const PREPARES = /^(?:read|export|set|cd|sleep|rm|mkdir|cp|install|echo|printf)$/;

/** Returns the loops such as `until pg_isready; do sleep 1; done`. */
const waitsIn = (script: ShellScript): While[] =>
  script.all('Command').flatMap((one) => (nameOf(one.node) === 'sleep' && enclosing(one, 'While')) || []);

/** Whether the line waits for its server by itself: what it has printed meanwhile is not why it failed. */
export const waitsByItself = (written: string | readonly string[]): boolean =>
  [written].flat().some((text) => waitsIn(new ShellScript(text)).length > 0);

/** Returns the first program of a line that restores something, and not only prepares that. */
function programIn(line: string): string {
  const script = new ShellScript(line);
  const waits = waitsIn(script);
  const programs = script
    .all('Command')
    .filter((one) => !enclosing(one, 'CommandExpansion') && !waits.some((loop) => contains(loop, one.node)))
    .map(({ node }) => commandName([nameOf(node)]))
    .filter((word) => /^[\w.-]+$/.test(word));
  return programs.find((word) => !DECOMPRESSES.test(word) && !PREPARES.test(word)) ?? programs[0] ?? 'sh';
}

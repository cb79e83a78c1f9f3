// Passes the values of an env file to Docker's programs, and keeps them out of messages.
import { quoteForShell } from '../../../../../support/program/shell.ts';
import type { Node } from '../../../../../lab/swarm/node/node.ts';

/** Returns export statements for a shell's standard input, where no list of arguments and no request to an engine shows them. */
export const toShellExports = (values: Readonly<Record<string, string>>): string =>
  Object.entries(values)
    // A shell can't export `discovery.type`, and no compose file can refer to it with `$`.
    .filter(([name]) => /^[A-Za-z_]\w*$/.test(name))
    .map(([name, value]) => `export ${name}=${quoteForShell(value)}\n`)
    .join('');

/** Shorter values are not redacted: they hide nothing, and occur in many words. */
const MIN_REDACTED_LENGTH = 4;

/** Returns the text with names in place of values, also JSON-quoted ones: env files may hold passwords, and errors go into reports. */
export const redactValues = (values: Readonly<Record<string, string>>, text: string): string =>
  Object.entries(values)
    .filter(([, value]) => value.length >= MIN_REDACTED_LENGTH)
    .flatMap(([name, value]) => [[name, value] as const, [name, JSON.stringify(value).slice(1, -1)] as const])
    .sort(([, a], [, b]) => b.length - a.length)
    .reduce((rest, [name, value]) => rest.replaceAll(value, () => `\${${name}}`), text);

/**
 * The docker CLI takes values only from its environment, and they hold passwords in practice, so they arrive on standard input. The last
 * line ends them: an engine may lose the end of an input that is closed right after the start, and the shell would wait forever.
 */
const SCRIPT = `all=; while IFS= read -r line && [ "$line" != '# end' ]; do all="$all$line
"; done; eval "$all"; cd "$0"; exec "$@" </dev/null`;

/** Runs a program on a node with the values in its environment. @param directory on the node @throws DrillError `command-failed` */
export const execWithValues = (
  node: Pick<Node, 'exec'>,
  argv: readonly string[],
  { directory, env }: { readonly directory: string; readonly env: Readonly<Record<string, string>> },
): Promise<string> =>
  node.exec(['sh', '-euc', SCRIPT, directory, ...argv], { input: `${toShellExports(env)}# end\n` });

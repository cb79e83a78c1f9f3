// Commands that a user has typed into a drill. They may have a password in them, and every user of a machine can read the arguments of all its
// processes, also of those in containers. So a line reaches its shell in a variable, which only the owner of the process can read.

const VARIABLE = 'SWARM_DRILL_LINE';

/** For a shell: runs the line, whose programs don't inherit it. */
export const RUN_LINE = `eval "unset ${VARIABLE}; $${VARIABLE}"`;

export interface TypedCommand {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/**
 * @param typed a line for a shell, or a program with its arguments
 * @param script what the shell runs for a line: it has `RUN_LINE` in it
 */
export const typedCommand = (typed: string | readonly string[], script = RUN_LINE): TypedCommand =>
  typeof typed === 'string'
    ? { argv: ['sh', '-c', script], env: { [VARIABLE]: typed } }
    : { argv: typed, env: {} };

/** Returns variables as an engine takes them. */
export const asSettings = (env: TypedCommand['env']): string[] =>
  Object.entries(env).map(([name, value]) => `${name}=${value}`);

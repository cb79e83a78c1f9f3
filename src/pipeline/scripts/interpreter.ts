// Which program runs a user's script.

/** Returns what runs a script, as the kernel reads its first line: a program, and all the rest as one argument. */
export function interpreterOf(name: string, text: string, shell = 'bash'): string[] {
  const [, program, argument] = /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(text) ?? [];
  if (program !== undefined) return argument ? [program, argument] : [program];
  if (/^(?:GNU)?makefile$|\.mk$/i.test(name)) return ['make', '-f'];
  return name.endsWith('.py') ? ['python3'] : [shell];
}

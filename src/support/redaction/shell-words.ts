// Finds the words of a script as a shell does: with quotes, variables and the commands inside of them.

/** Blanks, line breaks, operators and redirections, at `lastIndex`. */
export const SYNTAX = /\\\n|\n|[ \t\r]+|\d?(?:<<<|<<-?|>>|>&|<&|&>|[<>])(?:\d(?!\w))?|&&|\|\||;;|[|&;()]/y;

export interface Word {
  /** As it is written. */
  readonly text: string;
  /** Without its quotes. */
  readonly plain: string;
  /** Set if it has a command substitution anywhere. */
  readonly hasCommand?: true;
  /** Set if it has a `$` that begins no variable: `'$ecret'`, `\$ecret`, `$'secret'`. */
  readonly hasPlainDollar?: true;
  /** Set if it is `$(command)`, also with a name in front or a path behind it: `name=$(command)/folder`. */
  readonly command?: { readonly start: string; readonly command: string; readonly end: string };
}

/** Reads up to the next blank or operator outside of quotes. */
export function readWord(script: string, from: number): Word {
  let at = from;
  let plain = '';
  let hasCommand = false;
  let hasPlainDollar = false;
  while (at < script.length) {
    const char = script[at] ?? '';
    if (/[\s;|&<>()]/.test(char)) break;
    const end = endOfPart(script, at);
    const part = script.slice(at, end);
    hasCommand ||= char !== "'" && /\$\(|`/.test(part);
    hasPlainDollar ||=
      char === "'"
        ? part.includes('$')
        : /\\\$|^".*\$"$/.test(part) || /^\$['"]/.test(script.slice(at, at + 2));
    plain += char === "'" || char === '"' ? part.slice(1, -1) : part.replace(/^\\/, '');
    at = end;
  }
  const text = script.slice(from, Math.max(at, from + 1));
  const [, start, command, end] = /^((?:\w+=)?"?\$\()((?!\()[^]*)(\)[\w./*-]*"?)$/.exec(text) ?? [];
  return {
    text,
    // What a command inside of a longer word prints is not known. A blank tells that it is no name.
    plain: hasCommand ? ' ' : plain,
    ...(hasCommand && { hasCommand }),
    ...(hasPlainDollar && { hasPlainDollar }),
    ...(start !== undefined &&
      command !== undefined &&
      end !== undefined && { command: { start, command, end } }),
  };
}

function endOfPart(script: string, from: number): number {
  const char = script[from] ?? '';
  if (char === "'" || char === '"' || char === '`') return endOfQuote(script, from);
  if (char === '$') return endOfDollar(script, from);
  return from + (char === '\\' ? 2 : 1);
}

function endOfQuote(script: string, from: number): number {
  const quote = script[from];
  for (let at = from + 1; at < script.length; at++) {
    if (script[at] === quote) return at + 1;
    if (quote !== "'" && script[at] === '\\') at++;
    else if (quote === '"' && script.startsWith('$(', at)) at = endOfDollar(script, at) - 1;
  }
  return script.length;
}

/** `$name`, `${name:-text}`, `$(command)`. */
function endOfDollar(script: string, from: number): number {
  const open = script[from + 1];
  if (open !== '(' && open !== '{') return from + 1;
  const close = open === '(' ? ')' : '}';
  let depth = 0;
  for (let at = from + 1; at < script.length; at++) {
    const char = script[at] ?? '';
    if (char === '\\') at++;
    else if (char === "'" || char === '"') at = endOfQuote(script, at) - 1;
    else if (char === open) depth++;
    else if (char === close && --depth === 0) return at + 1;
  }
  return script.length;
}
